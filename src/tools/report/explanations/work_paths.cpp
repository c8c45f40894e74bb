#include "tools/report/explanations/work_paths.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

using StageMark = WorkStage::Mark;

const bool registered = add_work_path(
    {.family = "",
     .thing = "",
     .name = "{0} of {1}",
     .stages = {{"work_unit_started", "", "kind number", "its end"}, {"work_unit_ended", "owner", "kind number"}}});

bool is_stage_record(const CausalTrace& trace, const WorkStage& stage, const CausalTraceRow& row) {
  if (stage.mark == StageMark::offer) return row.kind == EventKind::requested;
  if (stage.mark != StageMark::failure) return row.kind == EventKind::emitted && trace.subject(row) == stage.record;
  const FaultEffect effect = trace.effect(row);
  return effect == FaultEffect::crashed || effect == FaultEffect::host_off;
}

/// A request that its replicas refuse ends without its last stage.
bool is_refusal_instead_of(const CausalTrace& trace, const WorkStage& last, const CausalTraceRow& row) {
  return row.kind == EventKind::emitted && trace.subject(row) == "refusal_accepted" &&
         last.record == "request_completed";
}

std::uint32_t stage_owner(const CausalTrace& trace, const WorkStage& stage, const CausalTraceRow& row) {
  if (stage.owner.empty()) return row.agent;
  const std::string_view written = value_at(trace.glance(row), stage.owner);
  std::uint32_t owner = row.agent;  // stays if there is no number
  if (!written.empty()) std::from_chars(written.data(), written.data() + written.size(), owner);
  return owner;
}

/// The numbers of the units that the row marks. A list of tasks has several.
std::vector<std::string> stage_numbers(const CausalTrace& trace, const WorkStage& stage, const CausalTraceRow& row) {
  if (stage.mark == StageMark::offer) return {std::to_string(row.message)};
  const auto value = [&](std::string_view key) { return value_at(trace.glance(row), key); };
  if (const std::size_t space = stage.number.find(' '); space != std::string_view::npos)
    return {fmt::format("{} {}", LineFields::find_text(trace.glance(row), stage.number.substr(0, space)),
                        value(stage.number.substr(space + 1)))};

  std::string_view written = value(stage.number);
  if (!written.starts_with('[')) return {std::string(written)};
  constexpr std::string_view kItem = R"({"number":)";
  std::vector<std::string> numbers;
  for (std::size_t at = written.find(kItem); at != std::string_view::npos; at = written.find(kItem)) {
    written.remove_prefix(at + kItem.size());
    numbers.emplace_back(written.substr(0, written.find(',')));
  }
  return numbers;
}

/// By position in the trace's names: whether such a record can begin or end a unit.
std::vector<char> stage_subjects(const CausalTrace& trace, const WorkPath& path) {
  std::vector<char> is_marking(trace.names().size());
  for (const WorkStage* stage : {&path.stages.front(), &path.beginning(), &path.stages.back()})
    for (std::size_t i = 0; i < is_marking.size(); i++)
      if (stage->mark == StageMark::failure || trace.names()[i] == stage->record) is_marking[i] = 1;
  return is_marking;
}

/// Follows the units of a path through the rows, and keeps the slowest.
class SlowestUnit {
 public:
  SlowestUnit(const CausalTrace& trace, const WorkPath& path, std::optional<std::int64_t> ended_ns)
      : trace_(trace), path_(path), ended_ns_(ended_ns) {}

  void observe(std::size_t at) {
    const CausalTraceRow row = trace_.rows()[at];
    const WorkStage& first = path_.stages.front();
    // A further attempt continues its unit, and so does the start of an offered one. Any other beginning reuses the
    // number, as after a restart without state.
    const bool replaces = first.mark != StageMark::each_attempt;
    if (replaces)
      for (const Key& key : keys_of(first, row)) open_[key.first][key.second] = {at};
    if (!replaces || &path_.beginning() != &first)
      for (const Key& key : keys_of(path_.beginning(), row)) open_[key.first].try_emplace(key.second, OpenUnit{at});
    for (const Key& key : keys_of(path_.stages.back(), row)) end(key, row);
  }

  const std::optional<TracedUnit>& unit() const { return slowest_; }

 private:
  using Key = std::pair<std::uint32_t, std::string>;  ///< the owner and the number
  struct OpenUnit {
    std::size_t row = 0;
    std::set<std::uint32_t> receivers{};  ///< The agents that the unit has reached.
  };

  using OpenUnits = std::map<std::string, OpenUnit>;  ///< The key is the unit's number.

  /// The units for which the row marks this stage.
  std::vector<Key> keys_of(const WorkStage& stage, const CausalTraceRow& row) const {
    std::vector<Key> keys;
    if (!is_stage_record(trace_, stage, row)) return keys;
    const std::uint32_t owner = path_.stages.back().owner == "*" ? 0 : stage_owner(trace_, stage, row);
    for (std::string& number : stage_numbers(trace_, stage, row)) keys.emplace_back(owner, std::move(number));
    return keys;
  }

  void end(const Key& key, const CausalTraceRow& row) {
    OpenUnits& open = open_[key.first];
    const auto found = open.find(key.second);
    if (found == open.end() || !found->second.receivers.insert(row.agent).second) return;

    const CausalTraceRow first = trace_.rows()[found->second.row];
    const std::int64_t latency_ns = row.time_ns - first.time_ns;
    if (ended_ns_.value_or(row.time_ns) == row.time_ns && (!slowest_ || latency_ns > longest_ns_)) {
      longest_ns_ = latency_ns;
      slowest_ = TracedUnit{&path_, first.agent, key.second, found->second.row};
      if (path_.has_receiver()) slowest_->receiver = row.agent;
    }
    if (!path_.has_receiver()) open.erase(found);
  }

  const CausalTrace& trace_;
  const WorkPath& path_;
  const std::optional<std::int64_t> ended_ns_;
  std::map<std::uint32_t, OpenUnits> open_;  ///< The key is the owner.
  std::optional<TracedUnit> slowest_;
  std::int64_t longest_ns_ = 0;
};

}  // namespace

std::string TracedUnit::name(const Roster& roster) const {
  // The lower half of a job's id is its owner's number for it.
  const std::string own = path->thing == "job" ? std::to_string(std::stoull("0" + number) & 0xffffffffu) : number;
  return fmt::format(fmt::runtime(path->name), own, roster.name(agent(owner)));
}

std::optional<TracedUnit> unit_beginning_at(const CausalTrace& trace, const WorkPath& path, std::size_t row) {
  const CausalTraceRow& begin = trace.rows()[row];
  if (!is_stage_record(trace, path.beginning(), begin)) return std::nullopt;
  std::vector<std::string> numbers = stage_numbers(trace, path.beginning(), begin);
  if (numbers.empty()) return std::nullopt;
  return TracedUnit{&path, begin.agent, std::move(numbers.front()), &path.beginning() == path.stages.data() ? row : 0};
}

std::vector<UnitSpan> unit_spans(const CausalTrace& trace, const WorkPath& path) {
  std::vector<UnitSpan> spans;
  std::map<std::pair<std::uint32_t, std::string>, std::size_t> open;
  const WorkStage& last = path.stages.back();
  for (std::size_t i = 0; i < trace.rows().size(); i++) {
    const CausalTraceRow& row = trace.rows()[i];
    const bool ends = is_stage_record(trace, last, row) || is_refusal_instead_of(trace, last, row);
    if (!ends && !is_stage_record(trace, path.beginning(), row)) continue;
    const WorkStage& stage = ends ? last : path.beginning();
    for (const std::string& number : stage_numbers(trace, stage, row)) {
      const std::pair key(last.owner == "*" ? 0 : stage_owner(trace, stage, row), number);
      if (!ends && open.try_emplace(key, spans.size()).second) spans.push_back({{&path, row.agent, number}, i});
      if (const auto found = open.find(key); ends && found != open.end()) {
        spans[found->second].end = i;
        open.erase(found);
      }
    }
  }

  for (UnitSpan& span : spans) span.unit.first = &path.beginning() == path.stages.data() ? span.begin : 0;
  return spans;
}

std::optional<TracedUnit> slowest_unit(const CausalTrace& trace, const WorkPath& path,
                                       std::optional<std::int64_t> ended_ns) {
  SlowestUnit slowest(trace, path, ended_ns);
  const CausalRows& rows = trace.rows();
  const std::vector<char> is_marking = stage_subjects(trace, path);
  for (std::size_t i = 0; i < rows.size(); i++)
    if (rows[i].kind == EventKind::emitted ? is_marking[rows[i].subject] != 0 : rows[i].kind == EventKind::requested)
      slowest.observe(i);
  return slowest.unit();
}

UnitProgress::UnitProgress(const CausalTrace& trace, TracedUnit unit)
    : trace_(trace), unit_(std::move(unit)), led_(trace.rows().size()) {
  const CausalRows& rows = trace.rows();
  const std::vector<WorkStage>& stages = unit_.path->stages;
  if (std::ranges::find(stages, StageMark::of_slot, &WorkStage::mark) != stages.end()) find_slot();

  for (std::size_t i = unit_.first; i < rows.size() && !ended(); i++) {
    if (led_[rows[i].cause] || carries_request(rows[i])) led_[i] = 1;
    if (rows[i].kind == EventKind::sent || rows[i].arrival()) continue;
    const auto marked = std::find_if(stages.rbegin(), stages.rend(), [&](const auto& one) { return marks(one, i); });
    if (marked == stages.rend()) continue;
    const WorkStage* stage = &*marked;
    if (reached_.empty() && stage > &unit_.path->beginning()) continue;
    led_[i] = led_[rows[i].cause] = 1;
    const WorkStage* current = reached_.empty() ? nullptr : reached_.back().stage;
    if (!current || stage > current || (stage < current && stage->mark == StageMark::each_attempt))
      reached_.push_back({i, stage});
  }

  // A step can send before it emits the record.
  for (std::size_t i = 0; i < rows.size(); i++)
    if (led_[rows[i].cause]) led_[i] = 1;
}

bool UnitProgress::marks(const WorkStage& stage, std::size_t at) const {
  const CausalTraceRow& row = trace_.rows()[at];
  if (!is_stage_record(trace_, stage, row)) return false;
  if (stage.mark == StageMark::of_slot) return at == first_proposal_ || in_slot(row);
  const bool elsewhere = unit_.receiver && row.agent != *unit_.receiver;
  if (stage.mark == StageMark::consequence) return led_[at] && !elsewhere;
  if (stage.mark == StageMark::at_receiver && elsewhere) return false;
  if (stage.owner != "*" && stage_owner(trace_, stage, row) != unit_.owner) return false;
  const std::vector<std::string> numbers = stage_numbers(trace_, stage, row);
  return std::ranges::find(numbers, unit_.number) != numbers.end();
}

bool UnitProgress::in_slot(const CausalTraceRow& row) const {
  return has_slot() && LineFields::find(trace_.text(row), "sequence") == slot_ &&
         LineFields::find(trace_.text(row), "digest") == digest_;
}

bool UnitProgress::carries_request(const CausalTraceRow& row) const {
  if (row.kind != EventKind::sent || request_prefix_.empty()) return false;

  // In messages, the upper 16 bits of a request's number name its session.
  constexpr std::uint64_t kPlainNumberMask = (std::uint64_t{1} << 48) - 1;
  std::string_view body = trace_.glance(row);
  for (std::size_t at = body.find(request_prefix_); at != std::string_view::npos; at = body.find(request_prefix_)) {
    body.remove_prefix(at + request_prefix_.size());
    std::uint64_t number = 0;
    const char* end = std::from_chars(body.data(), body.data() + body.size(), number).ptr;
    const bool is_whole = end != body.data() + body.size();  // A glance can end within the number.
    if (is_whole && (number & kPlainNumberMask) == request_number_) return true;
  }
  return false;
}

/// Finds the slot in which the request was executed, or else the first that was proposed in a step that sent the
/// request.
void UnitProgress::find_slot() {
  request_prefix_ = fmt::format(R"("client":{},"number":)", unit_.owner);
  std::from_chars(unit_.number.data(), unit_.number.data() + unit_.number.size(), request_number_);

  const CausalRows& rows = trace_.rows();
  const WorkStage& executed = *std::ranges::find(unit_.path->stages, "executed", &WorkStage::record);
  std::optional<std::size_t> proposal;
  const auto take = [&](const CausalTraceRow& row) {
    slot_ = LineFields::find(trace_.text(row), "sequence");
    digest_ = LineFields::find(trace_.text(row), "digest");
  };

  for (std::size_t i = 0; i < rows.size(); i++) {
    if (rows[i].kind != EventKind::emitted && rows[i].kind != EventKind::sent) continue;
    if (marks(executed, i)) return take(rows[i]);
    if (rows[i].kind == EventKind::emitted && trace_.subject(rows[i]) == "proposed") proposal = i;
    if (slot_.empty() && proposal && rows[*proposal].cause == rows[i].cause && carries_request(rows[i])) {
      first_proposal_ = *proposal;
      take(rows[*proposal]);
    }
  }
}

}  // namespace conclave
