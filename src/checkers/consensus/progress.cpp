// Progress: every request of an honest client completes within a bound. The bound counts from the moment the workload
// offers it (request_ledger.hpp), or from heal_at when the network was still broken then. It starts again when the
// client is back from being down, and nothing is owed for a request that a crash has lost. Requests whose bound lies
// beyond the end of the run are not judged, and that is said; a run in which nothing could be judged does not hold, for
// it has shown nothing.
//
// Theory counts such bounds in Δ, the longest that a message takes once the network is well. With `delta` and `deltas`
// the bound is their product, and the premise is checked too: a message that was sent after heal_at and took longer
// than Δ fails the check, for then nothing was owed and nothing is shown.

#include <fmt/core.h>

#include <algorithm>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/fault_traits.hpp"
#include "observe/consensus/request_ledger.hpp"
#include "observe/offer_schedule.hpp"

namespace conclave {
namespace {

class Progress final : public Checker {
 public:
  struct Options {
    Duration within = std::chrono::seconds(5);
    Duration delta{};
    std::uint32_t deltas = 0;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within,
                   "time in which a request must complete, including its wait in a client that is no closed loop",
                   {.least = std::chrono::nanoseconds(1)})
              .only_if("deltas is 0")
              .add("delta", &Options::delta,
                   "Δ: upper bound on message delay after `heal_at` (GST), which is also checked")
              .add("deltas", &Options::deltas, "the bound as a multiple of Δ, instead of `within`");
      return table;
    }
  };

  Progress(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        heal_at_(facts.heal_at),
        delta_(options.delta),
        within_(options.deltas > 0 ? options.delta * std::int64_t{options.deltas} : options.within),
        ledger_(facts),
        backlog_(facts) {}

  static void check(const Options& options, const RunFacts&, const Value& written, Diagnostics& diagnostics) {
    if ((options.deltas > 0) == (options.delta > Duration::zero())) return;
    const Value* key = written.find(options.deltas > 0 ? "deltas" : "delta");
    diagnostics.error(key ? key->at : written.at, "a bound in Δ takes both `delta` and `deltas`",
                      "such as `progress: { delta: 10ms, deltas: 40 }`");
  }

  EventKinds interests() const override {
    return RequestLedger::kInterests | (delta_ > Duration::zero() ? EventKinds{EventKind::delivered} : EventKinds{});
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::delivered) return note_delay(event);
    backlog_.observe(event);
    if (const auto request = ledger_.observe(event).completed) judge(*request, event.time, true);
  }

  Verdict conclude(const RunEnd& end) override {
    for (const auto& [name, request] : ledger_.incomplete()) judge(request, end.at, false);
    judge_backlog(end.at);
    if (delta_ > Duration::zero() && slowest_ > delta_)
      return {false,
              fmt::format("a message to {} took {} after the network was to be well, more than Δ = {}",
                          roster_.name(slowest_to_), rounded(slowest_), rounded(delta_)),
              judged_,
              {{slowest_to_}, {}, {}}};
    if (violation_) {
      Verdict verdict = violation_.verdict(judged_);
      verdict.detail = fmt::format("{} of {} requests: {}", late_, judged_, verdict.detail);
      return verdict;
    }
    if (judged_ == 0) return {false, "no request could be judged: none was issued early enough before the end", 0};
    std::string detail = fmt::format("{} requests within {}", judged_, rounded(within_));
    if (delta_ > Duration::zero())
      detail += fmt::format(" = {} Δ, the slowest after {:.1f} Δ", within_ / delta_, seconds(worst_) / seconds(delta_));
    if (unjudged_ > 0) detail += fmt::format("; {} others were issued too late to judge", unjudged_);
    return {true, std::move(detail), judged_};
  }

 private:
  /// Between honest agents: nobody promises anything about the others.
  void note_delay(const Event& event) {
    const Duration took(static_cast<std::int64_t>(event.amount));
    if (event.time - took < heal_at_ || took <= slowest_) return;
    if (!roster_.truthful(event.agent) || !roster_.truthful(event.peer)) return;
    const TimeWindow in_flight{event.time - took, event.time};
    if (ledger_.timeline().was_down(event.agent, in_flight) || is_slow(event.agent, in_flight)) return;
    slowest_ = took;
    slowest_to_ = event.agent;
  }

  /// The delay of a message includes its wait for a receiver that is busy, so a slow receiver adds to it.
  bool is_slow(AgentId id, TimeWindow during) const {
    const auto faults = roster_.planned_faults(id);
    return std::any_of(faults.begin(), faults.end(), [&](const PlannedFault& fault) {
      return fault.window.from < during.until && benign_fault(fault.behaviour) == BenignFault::slowness;
    });
  }

  /// When the bound of the request starts; kNever if its client has lost it or has stayed down.
  Time start_of(const RequestLedger::Entry& request, Time until) const {
    Time start = std::max(request.offered, heal_at_);
    for (const Downtime& downtime : ledger_.timeline().downtimes(request.name.first)) {
      if (downtime.window.until <= request.offered || downtime.window.from >= std::min(start + within_, until))
        continue;
      const bool offered_meanwhile = downtime.window.from <= request.offered;
      if (downtime.window.until == kNever || (request.lost && (offered_meanwhile || downtime.state_lost)))
        return kNever;
      start = std::max(start, downtime.window.until);
    }
    return start;
  }

  void judge(const RequestLedger::Entry& request, Time until, bool completed) {
    const Time start = start_of(request, until);
    if (start == kNever) return;
    const Time due = start + within_;
    if (!completed && due > until) {
      unjudged_++;
      return;
    }
    judged_++;
    worst_ = std::max(worst_, until - start);
    if (completed && until <= due) return;
    late_++;
    if (violation_) return;
    const auto& [client, number] = request.name;
    violation_.note(fmt::format("request {} of {}, {}, {} by {:.6f} s", number, roster_.name(client), history(request),
                                completed ? "had not completed" : "never completed, due", seconds(due)),
                    {{client}, {{"request", number}}, {request.event}});
  }

  /// Checks the oldest request that each busy client has not taken up.
  void judge_backlog(Time end) {
    for (const Group& group : roster_.groups()) {
      if (group.protocol != "consensus_client") continue;
      for (const AgentId id : group.agents) {
        if (!roster_.truthful(id) || ledger_.closed_loop(id)) continue;
        const auto offer = backlog_.oldest(id, ledger_.timeline(), end);
        if (!offer || std::max(offer->at, heal_at_) + within_ >= end) continue;
        judged_++;
        late_++;
        violation_.note(fmt::format("request {} of {}, offered at {:.6f} s, was never taken up", offer->number,
                                    roster_.name(id), seconds(offer->at)),
                        {{id}, {{"request", offer->number}}, {}});
      }
    }
  }

  static std::string history(const RequestLedger::Entry& request) {
    if (!request.issued) return fmt::format("offered at {:.6f} s and never issued", seconds(request.offered));
    const std::string issued = fmt::format("issued at {:.6f} s", seconds(*request.issued));
    if (*request.issued - request.offered < std::chrono::milliseconds(1)) return issued;
    return fmt::format("offered at {:.6f} s, {}", seconds(request.offered), issued);
  }

  const Roster& roster_;
  const Time heal_at_;
  const Duration delta_;  ///< zero where the bound is not in Δ
  const Duration within_;
  RequestLedger ledger_;
  OfferBacklog backlog_;
  Duration slowest_{};  ///< the longest delay of a message since heal_at, where Δ is given
  AgentId slowest_to_ = kNobody;
  Duration worst_{};  ///< the longest that a request took of its bound
  std::uint64_t judged_ = 0;
  std::uint64_t late_ = 0;
  std::uint64_t unjudged_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Progress>({.name = "progress",
                                                       .family = "consensus",
                                                       .summary = "requests of honest clients complete within a bound",
                                                       .traits = {.checker = {.property = PropertyKind::liveness}}});

}  // namespace
}  // namespace conclave
