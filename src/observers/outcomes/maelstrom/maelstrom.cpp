// The results of a test of programs: how the clients' operations ended, how many messages they took, and how long the
// elements of a set needed to become visible everywhere.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/maelstrom/operation_faults.hpp"
#include "observers/ledgers/maelstrom/operation_work.hpp"
#include "observers/ledgers/maelstrom/set_history.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/maelstrom/events.hpp"
#include "words/maelstrom/messages.hpp"

namespace conclave {
namespace {

class MaelstromOutcome final : public Outcome {
 public:
  MaelstromOutcome(const NoOptions&, const RunFacts& facts)
      : clients_(facts.roster, kOperationsWork), faults_(facts), work_(facts) {}

  EventKinds interests() const override { return OperationFaults::kInterests; }

  void observe(const Event& event) override {
    faults_.observe(event);
    work_.observe(event);
    if (event.kind == EventKind::sent) count_message(event);

    if (event.kind != EventKind::emitted) return;
    sets_.observe(event);
    if (event.record->as<OperationBegun>()) {
      begun_++;
      open_since_[event.agent] = event.time;
    } else if (const auto* ended = event.record->as<OperationEnded>()) {
      count_end(event, *ended);
    }
  }

  nlohmann::ordered_json value(const RunEnd&) const override {
    if (begun_ == 0) return {};

    nlohmann::ordered_json all{{"operations", begun_},
                               {"ok", ok_},
                               {"fail", failed_},
                               {"info", begun_ - ok_ - failed_},
                               {"messages", messages_},
                               {"between_servers", between_servers_},
                               {"between_servers_per_operation", per_operation(between_servers_)},
                               {"messages_per_operation", per_operation(messages_)}};

    if (const FinalReads& reads = work_->final_reads(); reads.begun() > 0)
      all["final_reads"] = {{"started", reads.begun()}, {"ok", reads.succeeded()}};
    if (const std::vector<Duration> latencies = sets_.stable_latencies(); !latencies.empty()) {
      const auto at = [&](std::size_t percent) { return nanoseconds(SetHistory::percentile(latencies, percent)); };
      all["stable_latency_ns"] = {{"min", at(0)}, {"p50", at(50)}, {"p95", at(95)}, {"p99", at(99)}, {"max", at(100)}};
    }

    all["definitions"] = {{"fail",
                           "as in Maelstrom, it includes regular answers such as a `cas` that found another value, "
                           "which `work.operations` counts as completed"}};
    return all;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd&) const override {
    if (begun_ == 0) return {};
    SummaryFigures figures;
    figures.add(
        fmt::format("{}: {} ok, {} fail, {} info", counted(begun_, "operation"), ok_, failed_, begun_ - ok_ - failed_),
        fmt::format("{} ok, {} fail, {} info", ok_, failed_, begun_ - ok_ - failed_));
    figures.add_key(fmt::format("{:.2f} messages between servers per operation", per_operation(between_servers_)));
    return figures;
  }

  std::vector<const WorkAccount*> work_accounts() const override { return {&work_->account()}; }

  std::vector<std::string> causes(const RunEnd&) const override {
    std::vector<std::pair<std::string, Failures>> sorted(failures_.begin(), failures_.end());
    std::stable_sort(sorted.begin(), sorted.end(),
                     [](const auto& a, const auto& b) { return a.second.count > b.second.count; });

    std::vector<std::string> all;
    for (const auto& [reason, failures] : sorted)
      if (all.size() < kCausesMax)
        all.push_back(
            fmt::format("{} of {} {}{}", failures.count, counted(begun_, "operation"), reason, failures.example));

    if (const std::uint64_t unknown = ended_ - ok_ - failed_; unknown > 0)
      all.push_back(fmt::format(
          "the result of {} of the failed operations is unknown, so they count as `info`, not as `fail`", unknown));
    return all;
  }

 private:
  static constexpr std::size_t kCausesMax = 4;
  static constexpr std::size_t kExampleBytesMax = 200;

  struct Failures {
    std::uint64_t count = 0;
    std::string example;
  };

  /// As in Maelstrom, a forwarded message counts by its `src`.
  void count_message(const Event& event) {
    if (!event.record->innermost().as<NodeMessage>()) return;
    const auto* forwarded = event.record->as<ForwardedMessage>();
    messages_++;
    between_servers_ += !clients_.contains(forwarded ? forwarded->src : event.agent) && !clients_.contains(event.peer);
  }

  void count_end(const Event& event, const OperationEnded& ended) {
    ended_++;
    ok_ += ended.end == kOk;
    failed_ += ended.end == kFail;
    if (is_completed(ended)) return;

    const std::size_t colon = ended.problem.find(": ");
    std::string reason = "got a malformed reply";
    if (ended.problem.starts_with("error")) reason = "ended with " + ended.problem.substr(0, colon);
    if (colon == std::string::npos) {
      const bool excused = faults_.excuses(event.agent, {open_since_[event.agent], event.time});
      reason = excused ? "got no reply because their node or client was down or Byzantine (`faults`, `outages`)"
                       : "got no reply within `timeout`";
    }

    Failures& failures = failures_[reason];
    if (failures.count++ == 0 && colon != std::string::npos && !ended.problem.ends_with(": \"\""))
      failures.example = ", such as " + ended.problem.substr(colon + 2, kExampleBytesMax);
  }

  double per_operation(std::uint64_t count) const { return static_cast<double>(count) / static_cast<double>(begun_); }

  const ServingAgents clients_;
  OperationFaults faults_;
  WorkView<OperationWork> work_;
  SetHistory sets_;
  std::map<AgentId, Time> open_since_;
  std::map<std::string, Failures> failures_;
  std::uint64_t begun_ = 0, ended_ = 0, ok_ = 0, failed_ = 0;
  std::uint64_t messages_ = 0, between_servers_ = 0;
};

const bool registered = OutcomeCatalog::add<MaelstromOutcome>(
    {.name = "maelstrom",
     .family = "maelstrom",
     .summary = "client operations by result, messages per operation, and stable latencies",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
