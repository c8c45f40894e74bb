#include "protocols/hierarchy/job_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "protocols/hierarchy/sold_skills.hpp"

namespace conclave {

namespace {

struct JobSkills {
  std::set<std::string> written;
  std::set<std::string> imported;  ///< the skills of the tasks of a workflow file
};

/// The loader gives the tasks of a workflow file quoted names, and the place of the file's name.
bool has_imported_tasks(const Value& job) {
  const Value* graph = job.is_map() ? job.find("graph") : nullptr;
  if (!graph || graph->items.empty() || !graph->items.front().is_map()) return false;
  const Value* name = graph->items.front().find("name");
  return name && name->quoted && name->at == graph->at;
}

JobSkills skills_of(const JobSection& job, const Value& written) {
  JobSkills skills;
  const auto add_review = [&](const TaskRules& rules) {
    if (rules.review) skills.written.insert(rules.review->skill);
  };
  add_review(job);

  std::set<std::string>& of_graph = has_imported_tasks(written) ? skills.imported : skills.written;
  for (const TaskSection& task : job.graph) {
    of_graph.insert(task.skill);
    add_review(task);
  }
  for (const TaskSection& type : job.types) {
    skills.written.insert(type.skill);
    add_review(type);
  }

  skills.written.erase("");
  skills.imported.erase("");
  return skills;
}

}  // namespace

void check_job_skills(const JobSection& job, const Value& written, const Group& members, const Deployment& deployment,
                      Diagnostics& diagnostics) {
  const Value* options = deployment.estimate.options(members.name, members.protocol);
  const Value* roles = options ? options->find("roles") : nullptr;
  if (!roles) return;

  const JobSkills skills = skills_of(job, written);
  const std::string path = fmt::format("agents.{}.{}.job", deployment.group.name, deployment.group.protocol);
  const std::set<std::string> sold = sold_skills(deployment.estimate, members);
  if (roles->items.empty()) {
    // If the skills select only some rows of the auctioneer, the run has a note on the sales without one.
    const auto selects_row = [&](const std::string& skill) { return sold.contains(skill); };
    if (!skills.written.empty() && std::ranges::none_of(skills.written, selects_row))
      diagnostics.note(
          kNoEffect,
          fmt::format("`{}` has a `skill`, which has no effect because `{}` has no `roles`", path, members.name),
          {{"option", path}});
    return;
  }

  std::vector<std::string> known, unused;
  for (const Value& role : roles->items)
    if (const Value* skill = role.find("skill")) known.push_back(skill->text);
  const auto report = [&](const std::string& skill) {
    if (std::ranges::find(known, skill) != known.end() || sold.contains(skill)) return;
    diagnostics.error(written.at,
                      fmt::format("`{}` names the skill `{}`, which is no role of `{}`", path, skill, members.name),
                      suggestion(skill, known));
  };
  for (const std::string& skill : skills.written) report(skill);

  // A workflow has many skills without a role, so only the misspelling of a role is reported. If no role is used at
  // all, the loader warns.
  for (const std::string& role : known)
    if (!skills.imported.contains(role) && !skills.written.contains(role)) unused.push_back(role);
  for (const std::string& skill : skills.imported)
    if (unused.size() < known.size() && !nearest(skill, unused).empty()) report(skill);
}

void report_overridden_variation(const JobSection& job, Derivation& derivation) {
  const auto is_fixed = [](const TaskSection& task) { return task.actual_work.has_value(); };
  const bool all_fixed =
      !job.graph.empty() && std::ranges::all_of(job.graph, is_fixed) && std::ranges::all_of(job.types, is_fixed);
  const auto overridden = [&](const TaskSection& task) { return is_fixed(task) && task.variation; };
  if ((all_fixed && job.variation) || std::ranges::any_of(job.graph, overridden) ||
      std::ranges::any_of(job.types, overridden))
    derivation.no_effect("job", "has tasks with `actual_work`, on which `variation` has no effect");
}

}  // namespace conclave
