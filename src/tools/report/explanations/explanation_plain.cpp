// Explanations that need no violation: the path of one unit of work, and the messages within a period.

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string_view>

#include "core/component.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/waits/slowest_paths.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/down_periods.hpp"
#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/path_steps.hpp"
#include "tools/report/explanations/phrases.hpp"
#include "tools/report/explanations/work_paths.hpp"

namespace conclave {

namespace {

/// The records that begin and end a unit of work.
struct Course {
  std::string_view work;  ///< its name in a heading
  std::string_view kind;  ///< its key in `work_timing`; empty if the results measure other units
  std::string_view beginning;
  std::string_view end;
  std::string_view field{};       ///< the field that identifies the unit's records where timers break the causal chain
  std::string_view task_end{};    ///< the first such record selects the one task that is followed
  std::string_view milestones{};  ///< the records to show, each between spaces; if empty, nearly all
  bool is_of_down_agent = false;  ///< `field` must name an agent that is down when the unit begins
};
constexpr std::string_view kSuspicionRecords = " member_suspected suspicion_confirmed ";
/// In a run with several families, the first entry with a completed unit is explained.
constexpr Course kCourses[] = {
    {"job", kJobsWork, "job_submitted", "job_accepted", "job", "task_settled",
     " performance_predicted job_started task_started task_finished task_settled job_finished "},
    {"auction", kAuctionedWork, "auction_opened", "task_closed", "auction", "task_closed",
     " bid_placed bid_scored task_awarded task_held task_left bidder_paid "},
    {"bundle", "", "bundles_begun", "bundle_agreed"},
    {"conversation", kModelRequestsWork, "conversation_began", "conversation_ended", "conversation", "",
     " call_sent call_admitted call_refused "},
    {"request", kRequestsWork, "request_issued", "request_completed"},
    {"broadcast", kBroadcastsWork, "broadcast_started", "broadcast_delivered"},
    {"operation", kOperationsWork, "operation_begun", "operation_ended"},
    {"message", kMessagesWork, "message_submitted", "message_received"},
    {"failure detection", "", "probe_failed", "member_dead", "member", {}, kSuspicionRecords, true},
    {"false death", "", "probe_failed", "member_dead", "member", {}, kSuspicionRecords}};

/// A diagram with more arrows is unreadable.
constexpr std::size_t kArrowsMax = 80;

/// How many units are examined to find one that completed.
constexpr int kTriesMax = 20;

/// Records that are omitted, because they are numerous or explain little.
constexpr std::string_view kUntold[] = {"voted",           "buffer_level",      "capability_assessed",
                                        "message_held",    "message_submitted", "message_received",
                                        "message_settled", "program_log",       "gossip_published",
                                        "gossip_received", "gossip_duplicate"};

/// The rule of the mechanism that an opened auction names. A published name can go on with options.
AwardRule opened_award_rule(std::string_view opened) {
  std::string_view name = value_at(opened, "terms.mechanism");
  if (name.starts_with('"')) name.remove_prefix(1);
  return traits_of("mechanism", name.substr(0, name.find_first_of("\"{"))).award_rule;
}

/// The first row from `from` on that is an emitted record of this name and passes the test; CausalTrace::kNone if there
/// is none. Only the test reads a row's text, so the other rows cost little.
template <class Test>
std::size_t next_record(const CausalTrace& trace, std::size_t from, std::string_view name, const Test& test) {
  const auto subject = static_cast<std::size_t>(std::ranges::find(trace.names(), name) - trace.names().begin());
  const CausalRows& rows = trace.rows();
  for (std::size_t i = from; i < rows.size(); i++)
    if (rows[i].subject == subject && rows[i].kind == EventKind::emitted && test(i)) return i;
  return CausalTrace::kNone;
}

/// Decides which records belong to the work that begins at a row.
class WorkFilter {
 public:
  /// `task` selects one of the unit's tasks. If it is empty, the first that ends is followed.
  WorkFilter(const CausalTrace& trace, const Course& course, std::size_t first, std::string_view task)
      : trace_(trace),
        course_(course),
        owner_(trace.rows()[first].agent),
        led_(consequences(trace, first)),
        key_(LineFields::find(trace.text(trace.rows()[first]), course.field)) {
    if (!course.task_end.empty()) follow_task(first, task);
    for (const WorkPath& path : work_paths())
      if (const auto unit = path.thing == "request" ? unit_beginning_at(trace, path, first) : std::nullopt)
        request_.emplace(trace, *unit);
  }

  bool led_to(std::size_t row) const { return led_[row]; }

  /// The row of the losing bid whose price the winner is paid; CausalTrace::kNone if there is none.
  std::size_t second_bid() const { return second_bid_; }

  /// True if the row belongs to the unit. Requires that it is an emitted record.
  bool contains(std::size_t at) const {
    const CausalTraceRow& row = trace_.rows()[at];
    const std::string& name = trace_.subject(row);
    if (name == "bundle_agreed") return course_.end == name && row.agent == owner_;
    if (name == "bid_scored" && (rule_ == AwardRule::lowest_price || rule_ == AwardRule::next_price)) return false;
    if (request_) return belongs_to_request(at);
    if (key_.empty()) return led_[at];
    if (name != course_.end && course_.milestones.find(" " + name + " ") == std::string_view::npos) return false;

    // Each caller numbers its own conversations, and a provider's records name only the call.
    if (course_.field == "conversation") return row.agent == owner_ ? has_key(row) : led_[at] != 0;
    const auto differs = [](std::string_view value, std::string_view wanted) {
      return !value.empty() && !wanted.empty() && value != wanted;
    };
    if (differs(field(row, "task"), task_) || differs(field(row, "bidder"), bidder_)) return false;
    // A bidder's own records name the auctioneer, but not always the auction.
    const std::string_view auctioneer = field(row, "auctioneer");
    if (auctioneer.empty()) return has_key(row);
    return auctioneer == std::to_string(owner_) && !differs(std::to_string(row.agent), bidder_);
  }

  /// True for the beginning or the end of a contract for the unit's task with a bidder that did not complete it.
  bool is_failed_contract(const CausalTraceRow& row) const {
    const std::string& name = trace_.subject(row);
    return (name == "task_awarded" || name == "contract_ended") && !bidder_.empty() && has_key(row) &&
           field(row, "task") == task_ && field(row, "bidder") != bidder_;
  }

  /// True for the bid that led to such a contract.
  bool is_bid_of_failed_contract(const CausalTraceRow& row) const {
    return trace_.subject(row) == "bid_placed" && failed_bidders_.contains(std::to_string(row.agent)) &&
           is_bid_for_task(row);
  }

 private:
  void follow_task(std::size_t first, std::string_view wanted) {
    const std::size_t end = next_record(trace_, first, course_.task_end, [&](std::size_t at) {
      return has_key(trace_.rows()[at]) && (wanted.empty() || field(trace_.rows()[at], "task") == wanted);
    });
    if (end == CausalTrace::kNone) return;

    task_ = field(trace_.rows()[end], "task");
    bidder_ = field(trace_.rows()[end], "bidder");
    rule_ = opened_award_rule(trace_.text(trace_.rows()[first]));
    if (rule_ == AwardRule::next_price) find_second_bid(first, end);
    for (std::size_t i = first; i < end; i++)
      if (const CausalTraceRow row = trace_.rows()[i]; row.kind == EventKind::emitted && is_failed_contract(row))
        failed_bidders_.insert(field(row, "bidder"));
  }

  /// Searches backwards from the end of the task, so that its award comes before the bids.
  void find_second_bid(std::size_t first, std::size_t closed) {
    std::string_view payment;
    for (std::size_t i = closed; i > first; i--) {
      const CausalTraceRow& row = trace_.rows()[i];
      if (row.kind != EventKind::emitted) continue;
      const std::string& name = trace_.subject(row);
      if ((name != "task_awarded" && name != "bid_placed") || field(row, "task") != task_) continue;
      if (name == "task_awarded" && has_key(row) && payment.empty()) payment = field(row, "payment");
      if (name == "bid_placed" && is_bid_for_task(row) && std::to_string(row.agent) != bidder_ &&
          field(row, "price") == payment)
        second_bid_ = i;
    }
  }

  bool is_bid_for_task(const CausalTraceRow& bid) const {
    return field(bid, "task") == task_ && field(bid, "auction") == key_ &&
           field(bid, "auctioneer") == std::to_string(owner_);
  }

  /// The messages of one request also carry the votes and decisions of other slots.
  bool belongs_to_request(std::size_t at) const {
    const CausalTraceRow& row = trace_.rows()[at];
    const std::vector<UnitProgress::Reached>& reached = request_->reached();
    if (std::ranges::find(reached, at, &UnitProgress::Reached::row) != reached.end()) return true;
    if (const std::string_view number = field(row, "request"); !number.empty())
      return led_[at] && number == request_->unit().number &&
             (row.agent == owner_ || field(row, "client") == std::to_string(owner_));
    if (field(row, "sequence").empty()) return led_[at];
    return request_->has_slot() ? request_->in_slot(row) : led_[at];
  }

  std::string_view field(const CausalTraceRow& row, std::string_view key) const {
    return LineFields::find(trace_.text(row), key);
  }
  /// Each auctioneer numbers its own auctions.
  bool has_key(const CausalTraceRow& row) const {
    return field(row, course_.field) == key_ && (course_.field != "auction" || row.agent == owner_);
  }

  const CausalTrace& trace_;
  const Course& course_;
  const std::uint32_t owner_;
  const std::vector<char> led_;
  const std::string_view key_;
  std::string_view task_;
  std::string_view bidder_;                    ///< The winner of the task.
  std::set<std::string_view> failed_bidders_;  ///< The task's earlier winners.
  AwardRule rule_ = AwardRule::undeclared;
  std::size_t second_bid_ = CausalTrace::kNone;
  std::optional<UnitProgress> request_;
};

/// Adds an arrow for the prober's last message to the member. The messages that follow its failure are the next probe.
void add_unanswered_probe(const CausalTrace& trace, Explanation& story) {
  const CausalTraceRow& failed = trace.rows()[story.steps.front().row];
  const std::string_view member = LineFields::find(trace.text(failed), "member");
  for (std::size_t i = story.steps.front().row; i-- > 0;) {
    const CausalTraceRow& row = trace.rows()[i];
    if (row.arrival() && row.cause != i && row.peer == failed.agent && std::to_string(row.agent) == member)
      return story.add_arrow(trace, i);
  }
}

/// Adds arrows for the messages that led to the steps, and for all messages that the unit caused unless they are too
/// many.
void add_arrows(const CausalTrace& trace, const WorkFilter& work, Explanation& story) {
  std::set<std::size_t> arrivals;
  for (std::size_t i = story.steps.front().row; i < story.steps.back().row && arrivals.size() <= kArrowsMax; i++)
    if (work.led_to(i) && trace.rows()[i].arrival() && trace.rows()[i].cause != i) arrivals.insert(i);
  if (arrivals.size() > kArrowsMax) arrivals.clear();

  for (const ExplanationStep& step : story.steps)
    for (const std::size_t arrival : way_to(trace, step.row))
      if (trace.rows()[arrival].cause > story.steps.front().row) arrivals.insert(arrival);
  for (const std::size_t arrival : arrivals) story.add_arrow(trace, arrival);
}

/// Explains the unit that begins at the row `first`. The result has no steps if the unit never ends.
Explanation tell_course(const CausalTrace& trace, const Course& course, std::size_t first, std::string_view task = {}) {
  const CausalRows& rows = trace.rows();
  const WorkFilter work(trace, course, first, task);
  // Finding the steps reads the text of most records, so it begins only if the unit has an end.
  const std::size_t last = next_record(trace, first + 1, course.end, [&](std::size_t at) { return work.contains(at); });
  if (last == CausalTrace::kNone) return {};

  Explanation story;
  story.steps.push_back({first, in_words(trace, rows[first]), {}});
  ShortNames names;
  std::set<std::string_view> told(std::begin(kUntold), std::end(kUntold));
  told.insert(course.beginning);
  std::size_t steps_max = Explanation::kStepsMax;

  for (std::size_t i = first + 1; i <= last; i++) {
    if (rows[i].kind != EventKind::emitted) continue;
    if (work.is_failed_contract(rows[i]) || (work.is_bid_of_failed_contract(rows[i]) && i != work.second_bid())) {
      story.steps.push_back({i, in_words(trace, rows[i]), trace.subject(rows[i]) == "contract_ended" ? "failed" : ""});
      steps_max++;
    }
    if (i == work.second_bid()) {
      story.steps.push_back({i, in_words(trace, rows[i]) + "; this second-lowest bid sets the payment", {}});
      steps_max++;
    }
    if (!work.contains(i)) continue;
    const std::string_view subject = trace.subject(rows[i]);
    if (subject == "proposed" && names.empty()) {
      const std::string_view digest = LineFields::find_text(trace.text(rows[i]), "digest");
      names.emplace(digest, "value A");
      story.values.emplace_back("value A", digest);
    }
    if (i == last || (story.steps.size() + 1 < steps_max && told.insert(subject).second))
      story.steps.push_back({i, in_words(trace, rows[i], names), subject == "fault_injected" ? "fault" : ""});
  }

  if (course.milestones == kSuspicionRecords)
    add_unanswered_probe(trace, story);
  else
    add_arrows(trace, work, story);
  return story;
}

bool is_about_down_agent(const CausalTrace& trace, const CausalTraceRow& row, std::string_view field,
                         const std::vector<DownPeriod>& down) {
  const std::string_view named = LineFields::find(trace.text(row), field);
  return std::ranges::any_of(down, [&](const DownPeriod& period) {
    return period.from_ns <= row.time_ns && row.time_ns < period.until_ns && std::to_string(period.agent) == named;
  });
}

/// The slowest unit of the work that begins with this record, among those that ended at `ended_ns` if that is given.
/// Returns nothing if there is none.
std::optional<UnitProgress> slowest_beginning_with(const CausalTrace& trace, std::string_view record,
                                                   std::optional<std::int64_t> ended_ns = {}) {
  if (std::ranges::find(trace.names(), record) == trace.names().end()) return std::nullopt;
  for (const WorkPath& path : work_paths())
    if (const auto unit = path.beginning().record == record ? slowest_unit(trace, path, ended_ns) : std::nullopt)
      if (UnitProgress progress(trace, *unit); progress.ended()) return progress;
  return std::nullopt;
}

/// Adds the bids and awards of the task's last auction, because its waits do not say who won.
void add_bids(const CausalTrace& trace, const Course& course, const UnitProgress& task, Explanation& story) {
  std::size_t opened = task.reached().front().row;
  for (const UnitProgress::Reached& reached : task.reached())
    if (reached.stage->record == course.beginning) opened = reached.row;
  for (ExplanationStep& step : tell_course(trace, course, opened, task.unit().number).steps) {
    const std::string& name = trace.subject(trace.rows()[step.row]);
    const bool is_new = std::ranges::find(story.steps, step.row, &ExplanationStep::row) == story.steps.end();
    if (is_new && (name == "bid_placed" || name == "task_awarded")) story.steps.push_back(std::move(step));
  }
}

/// A kind's member of an object of verdict.json; null if there is none.
const nlohmann::ordered_json* member_of_kind(const nlohmann::ordered_json& verdict, const char* key,
                                             std::string_view kind) {
  const auto kinds = verdict.find(key);
  if (kinds == verdict.end()) return nullptr;
  const auto found = kinds->find(std::string(kind));
  return found == kinds->end() ? nullptr : &*found;
}

/// Whether the slowest unit of a kind takes more than twice as long as the median.
bool has_slow_tail(const nlohmann::ordered_json& verdict, std::string_view kind) {
  const nlohmann::ordered_json* timing = member_of_kind(verdict, "work_timing", kind);
  if (!timing || timing->at("latency_ns").at("count") == 0) return false;
  const nlohmann::ordered_json& latency = timing->at("latency_ns");
  return latency.at("max").get<std::int64_t>() / 2 > latency.at("p50").get<std::int64_t>();
}

/// Explains the slowest unit of a course along its path, if the run has stored that. Returns nothing if no unit ended.
std::optional<Explanation> tell_of_slowest(const CausalTrace& trace, const KnownFaults& faults,
                                           const nlohmann::ordered_json& verdict, const Course& course) {
  const nlohmann::ordered_json* stored = member_of_kind(verdict, kSlowestPaths, course.kind);
  const std::optional<UnitPath> path = stored ? traced_path(trace, *stored) : std::nullopt;
  const auto on_path = path ? slowest_beginning_with(trace, course.beginning, path->ended_ns) : std::nullopt;
  const auto without_path = on_path ? std::nullopt : slowest_beginning_with(trace, course.beginning);
  if (!on_path && !without_path) return std::nullopt;
  const UnitProgress& unit = on_path ? *on_path : *without_path;

  const bool is_auction = course.end == course.task_end;
  Explanation story = tell_of_stages(trace, unit);
  story.work = is_auction ? "auctioned task" : course.work;
  story.is_slowest = true;
  story.lacks_path = !verdict.contains(kSlowestPaths);
  add_path_steps(trace, faults, unit, on_path ? &*path : nullptr, story);
  if (is_auction) add_bids(trace, course, unit, story);
  story.sort_steps(trace);
  return story;
}

/// Explains the slowest unit of the first kind of work that a user's component has reported.
Explanation tell_of_own_work(const CausalTrace& trace, const KnownFaults& faults,
                             const nlohmann::ordered_json& verdict) {
  const auto kind_of = [&](std::size_t at) { return LineFields::find_text(trace.text(trace.rows()[at]), "kind"); };
  const std::size_t ended = next_record(trace, 0, "work_unit_ended", [](std::size_t) { return true; });
  if (ended == CausalTrace::kNone) return {};
  const Course course{"unit of work", kind_of(ended), "work_unit_started", "work_unit_ended"};
  return tell_of_slowest(trace, faults, verdict, course).value_or(Explanation());
}

}  // namespace

Explanation tell_of_first(const CausalTrace& trace) {
  const CausalRows& rows = trace.rows();
  for (const Course& course : kCourses) {
    if (std::ranges::find(trace.names(), course.beginning) == trace.names().end()) continue;
    const auto down = course.is_of_down_agent ? down_periods(trace, {}) : std::vector<DownPeriod>();
    int tried = 0;
    for (std::size_t i = 0; i < rows.size() && tried < kTriesMax; i++) {
      if (rows[i].kind != EventKind::emitted || trace.subject(rows[i]) != course.beginning) continue;
      if (course.is_of_down_agent && !is_about_down_agent(trace, rows[i], course.field, down)) continue;
      tried++;
      Explanation story = tell_course(trace, course, i);
      story.work = course.work;
      if (tried > 1 && course.milestones != kSuspicionRecords)
        story.work += course.end == course.task_end ? " that closed a task" : " that ended";
      if (!story.steps.empty()) return story;
    }
  }
  return tell_of_gossip(trace);
}

Explanation tell_of_passing_run(const CausalTrace& trace, const KnownFaults& faults,
                                const nlohmann::ordered_json& verdict, bool has_faults) {
  const auto is_present = [&](std::string_view record) { return std::ranges::count(trace.names(), record) > 0; };
  for (const Course& course : kCourses) {
    if (!is_present(course.beginning) || !is_present(course.end)) continue;
    if (!has_faults && !has_slow_tail(verdict, course.kind)) return tell_of_first(trace);
    if (std::optional<Explanation> story = tell_of_slowest(trace, faults, verdict, course)) return std::move(*story);
  }

  const bool follows_slowest = has_faults || has_slow_tail(verdict, kGossipWork);
  if (const auto message = follows_slowest ? slowest_beginning_with(trace, "gossip_published") : std::nullopt) {
    Explanation story = tell_of_gossip(trace, message->unit().first);
    story.is_slowest = true;
    return story;
  }

  Explanation story = tell_of_first(trace);
  return story.steps.empty() ? tell_of_own_work(trace, faults, verdict) : story;
}

Explanation tell_of_time(const CausalTrace& trace, std::int64_t from_ns, std::int64_t until_ns) {
  Explanation story;
  const CausalRows& rows = trace.rows();
  for (std::size_t i = 0; i < rows.size(); i++) {
    const std::int64_t left_ns = rows[rows[i].arrival() ? rows[i].cause : i].time_ns;
    if (left_ns < from_ns || left_ns > until_ns) continue;
    if (rows[i].arrival() && rows[i].cause != i) story.add_arrow(trace, i);
    if (rows[i].kind == EventKind::emitted && trace.subject(rows[i]) == "decided") story.decisions.push_back(i);
  }
  return story;
}

}  // namespace conclave
