#include "protocols/hierarchy/job_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "core/variants.hpp"

namespace conclave {

namespace {

Location place_of_key(const Value& map, std::string_view key) {
  const Value* value = map.is_map() ? map.find(key) : nullptr;
  return value ? value->at : map.at;
}

/// Returns an item of a list in the map, or the map itself if there is no such item.
const Value& item_of_key(const Value& map, std::string_view key, std::size_t position) {
  const Value* list = map.is_map() ? map.find(key) : nullptr;
  return list && position < list->items.size() ? list->items[position] : map;
}

void check_columns(const JobSection& job, const Value& written, const Group& members, const Roster& roster,
                   Diagnostics& diagnostics) {
  std::set<AgentId> seen;
  for (std::size_t i = 0; i < job.workers.size(); i++) {
    const std::optional<AgentId> worker = roster.agent_called(job.workers[i]);
    const Location at = item_of_key(written, "workers", i).at;
    if (!worker || !members.agents.contains(*worker)) {
      diagnostics.error(at, fmt::format("`{}` is not an agent of the group `{}`", job.workers[i], members.name),
                        fmt::format("expected a name from `{0}[0]` to `{0}[{1}]`, in quotes", members.name,
                                    members.agents.count - 1));
    } else if (!seen.insert(*worker).second) {
      diagnostics.error(at, fmt::format("`{}` is in `workers` twice", job.workers[i]),
                        "expected one worker for each column of `times`");
    }
  }
}

void check_creations(const TaskRules& rules, const Value& written, const std::vector<std::string>& types,
                     Diagnostics& diagnostics) {
  for (std::size_t i = 0; rules.creates && i < rules.creates->size(); i++) {
    const std::string& type = (*rules.creates)[i].type;
    if (type.empty() || std::ranges::find(types, type) != types.end()) continue;
    diagnostics.error(place_of_key(item_of_key(written, "creates", i), "type"),
                      fmt::format("unknown type of task `{}`", type),
                      types.empty() ? "expected the name of an entry of the job's `types`" : suggestion(type, types));
  }
}

void check_times(const TaskSection& task, const Value& written, std::size_t columns, Diagnostics& diagnostics) {
  if (!task.times) return;
  const Location at = place_of_key(written, "times");
  if (task.times->size() != columns || columns == 0)
    return diagnostics.error(at, fmt::format("{} for {} workers", counted(task.times->size(), "time"), columns),
                             "expected one time for each member that the job lists in `workers`");
  for (const Duration time : *task.times)
    if (time <= Duration() || time > kTaskTimeMax)
      return diagnostics.error(at, fmt::format("a time of {}", text(time)),
                               fmt::format("expected 1ns to {}", text(kTaskTimeMax)));

  if (task.actual_work)
    diagnostics.error(place_of_key(written, "actual_work"), "`actual_work` beside `times`",
                      "expected `variation` or `uncertainty` instead");
}

bool any_rules(const JobSection& job, const std::function<bool(const TaskRules&)>& test) {
  return test(job) || std::ranges::any_of(job.graph, test) || std::ranges::any_of(job.types, test);
}

bool any_times(const JobSection& job) {
  const auto has_times = [](const TaskSection& task) { return task.times.has_value(); };
  return std::ranges::any_of(job.graph, has_times) || std::ranges::any_of(job.types, has_times);
}

bool declares_memory(const Value& member) {
  const Value* profiles = member.find("profiles");
  const auto has_memory = [](const Value& options) { return options.find("memory") != nullptr; };
  return has_memory(member) || (profiles && std::ranges::any_of(profiles->items, has_memory));
}

/// Whether a group that the options of `auctioned` ask for bids has a `memory`.
bool bidders_declare_memory(const Value* auctioned, const NetworkEstimate& estimate) {
  if (!auctioned) return false;
  const Value* bidders = nullptr;
  for (const Value::Entry& option : auctioned->entries)
    if (is_version_of(option.key, "auctioneer")) bidders = option.value.find("bidders");
  const auto has_memory = [&](const Value& group) {
    const Value* bidder = version_options(estimate, group.text, "bidder");
    return bidder && bidder->find("memory") != nullptr;
  };
  return bidders && (bidders->is_list() ? std::ranges::any_of(bidders->items, has_memory) : has_memory(*bidders));
}

void report_beside_members(const JobSection& job, const Value& member, bool bidders_have_memory,
                           Derivation& derivation) {
  if (member.find("all_cores")->text != "true" &&
      any_rules(job, [](const TaskRules& rules) { return rules.cores > 1u; }))
    derivation.warn("job", "has tasks with several `cores`, which no worker can run without `all_cores: true`");
  if (!bidders_have_memory && !declares_memory(member) &&
      any_rules(job, [](const TaskRules& rules) { return rules.memory.has_value(); }))
    derivation.no_effect("job", "has tasks with `memory`, which has no effect because no member has a `memory`");
}

/// Warns about written tasks that need more cores or memory than any member has. Throws UserError if the cores are
/// those of a workflow file, because they count without being asked for.
void report_oversized_tasks(const JobSection& job, const Value& member, std::uint32_t host_cores,
                            Derivation& derivation) {
  std::uint32_t cores = job.graph.empty() ? job.cores.value_or(1) : 1;
  std::uint64_t memory = job.graph.empty() ? job.memory.value_or(ByteCount()).bytes : 0;
  for (const TaskSection& task : job.graph) {
    cores = std::max(cores, task.cores.value_or(job.cores.value_or(1)));
    memory = std::max(memory, task.memory.value_or(job.memory.value_or(ByteCount())).bytes);
  }

  if (member.find("all_cores")->text == "true" && !member.find("machine") && host_cores > 0 && cores > host_cores) {
    if (job.file && !job.cores)
      throw UserError(
          fmt::format("{}: a task needs {} cores, but the members' hosts have at most {}; give the members larger "
                      "`hosts`, or set `cores: 1` beside `file` to run each task on one core",
                      *job.file, cores, host_cores));
    derivation.warn("job", fmt::format("has a task with {} `cores`, which no member can run: they have at most {}",
                                       cores, host_cores));
  }

  const std::optional<ByteCount> common = option_in<ByteCount>(&member, "memory");
  if (!common) return;  // a member without a profile has no limit
  std::uint64_t most = common->bytes;
  if (const Value* profiles = member.find("profiles"))
    for (const Value& profile : profiles->items)
      most = std::max(most, option_in<ByteCount>(&profile, "memory").value_or(ByteCount()).bytes);
  if (memory > most)
    derivation.warn("job", fmt::format("has a task with {} of `memory`, which no member can run: they have at most {}",
                                       text(ByteCount{memory}), text(ByteCount{most})));
}

void report_inside_auctioned(const JobSection& job, Derivation& derivation) {
  if (any_rules(job, [](const TaskRules& rules) { return rules.time_slice.has_value(); }))
    derivation.no_effect("job", "has a `time_slice`, which has no effect inside `auctioned`: a task is sold whole");
  if (any_times(job))
    derivation.no_effect("job", "has `times`, which have no effect on bidders: a task is sold as its mean time at 1Gf");
}

}  // namespace

void check_job(const JobSection& job, const Value& written, const Group& members, const Roster& roster,
               Diagnostics& diagnostics) {
  check_columns(job, written, members, roster, diagnostics);

  std::vector<std::string> types;
  for (std::size_t i = 0; i < job.types.size(); i++) {
    const std::string& name = job.types[i].name;
    if (name.empty() || std::ranges::find(types, name) != types.end())
      diagnostics.error(place_of_key(item_of_key(written, "types", i), "name"),
                        name.empty() ? "a type of task has no name" : fmt::format("two types are named `{}`", name),
                        "expected a different `name` for each entry of `types`");
    types.push_back(name);
  }

  check_creations(job, written, types, diagnostics);
  const auto check_all = [&](const auto& tasks, std::string_view key) {
    for (std::size_t i = 0; i < tasks.size(); i++) {
      check_creations(tasks[i], item_of_key(written, key, i), types, diagnostics);
      check_times(tasks[i], item_of_key(written, key, i), job.workers.size(), diagnostics);
    }
  };
  check_all(job.graph, "graph");
  check_all(job.types, "types");
}

void report_unused_job_options(const JobSection& job, bool has_model, const Group& members,
                               const NetworkEstimate& estimate, Derivation& derivation) {
  const bool returns =
      any_rules(job, [](const TaskRules& rules) { return rules.fails || rules.review || rules.calls; });
  if (!has_model && !returns && any_rules(job, [](const TaskRules& rules) { return rules.attempts.has_value(); }))
    derivation.no_effect("job", "has `attempts`, which has no effect without `fails` or `review`");
  const bool creates = any_rules(job, [](const TaskRules& rules) { return rules.creates.has_value(); });
  if (!has_model && !returns && !creates && job.created_most)
    derivation.no_effect("job.created_most", "has no effect without `creates`, `fails` or `review`");
  if (!has_model && !creates && !job.types.empty())
    derivation.no_effect("job.types", "has no effect without `creates`");
  if (!job.workers.empty() && !any_times(job)) derivation.no_effect("job.workers", "has no effect without `times`");

  if (const Value* member = estimate.options(members.name, ProtocolCatalog::built_in_name("hierarchy_member")))
    report_beside_members(job, *member,
                          bidders_declare_memory(version_options(estimate, members.name, "auctioned"), estimate),
                          derivation);
  if (sells_work(estimate, members)) return report_inside_auctioned(job, derivation);
  if (const Value* member = estimate.options(members.name, ProtocolCatalog::built_in_name("hierarchy_member")))
    report_oversized_tasks(job, *member, estimate.of(members.agents).host_cores, derivation);
}

}  // namespace conclave
