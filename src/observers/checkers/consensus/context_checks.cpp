// The two checks of a validity predicate: no invalid request is executed, and no valid one is refused. Each evaluates
// the context itself, on the content that the client has issued, and so relies on no replica's judgement.
//
// Both excuse a request whose content they do not know: one that no group of `consensus_client` has issued, or one
// without a proposal from a closed loop without a pace.

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "core/offers.hpp"
#include "core/text/wording.hpp"
#include "core/work/unpaced_workload.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "words/consensus/bundle_issued.hpp"
#include "words/consensus/data_context.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/proposing_clients.hpp"
#include "words/consensus/refusals.hpp"

namespace conclave {
namespace {

/// Evaluates the context of a client's replicas for each request that the client issues.
class RequestJudge {
 public:
  struct Judgement {
    EventPlace issued;
    std::uint64_t number = 0;
    const NamedProposal* proposal = nullptr;
    /// Why the context refuses the request. It is empty if the request is valid.
    std::string reason;
  };

  explicit RequestJudge(const RunFacts& facts) : facts_(facts), clients_(facts.roster, facts.estimate) {}

  static bool reads_record(const RecordType& kind) {
    return is_kind_among<ProposalAttached, BundleIssued, RequestIssued>(kind);
  }

  /// Returns a judgement if the event issues a request of known content to replicas that have a context.
  std::optional<Judgement> observe(const Event& event) {
    if (const auto* attached = event.record->as<ProposalAttached>())
      attached_bytes_[event.agent] = attached->operation_bytes;
    if (const auto* bundle = event.record->as<BundleIssued>()) attached_bytes_[event.agent] = bundle->operation_bytes;

    const auto* issued = event.record->as<RequestIssued>();
    const ProposingClients::ClientGroup* group = issued ? clients_.find(event.agent) : nullptr;
    const DataContext* context = group ? context_of(*group->replicas) : nullptr;
    if (!context) return std::nullopt;

    const NamedProposal* proposal = group->proposals.empty() ? nullptr : &group->proposals.of_request(issued->request);
    const auto stated = attached_bytes_.find(event.agent);
    const std::optional<std::uint32_t> bytes =
        stated != attached_bytes_.end() ? stated->second : scheduled_bytes(event.agent, issued->request);
    if (!bytes) return std::nullopt;

    const RequestFacts request{event.agent, issued->request, *bytes, proposal ? &proposal->digest : nullptr};
    return Judgement{event, issued->request, proposal, context->refusal(request)};
  }

  std::string name_of(const Judgement& request) const {
    return fmt::format("request {} of {}{}", request.number, facts_.roster.name(request.issued.agent),
                       request.proposal ? fmt::format(" (`{}`)", request.proposal->name) : "");
  }

 private:
  /// A workload without a pace can sample each size during the run, so its schedule does not have them.
  std::optional<std::uint32_t> scheduled_bytes(AgentId client, std::uint64_t number) const {
    const OfferSchedule offers = offer_schedule(facts_.estimate, client);
    if (is_unpaced(offers)) return std::nullopt;
    return offers.payload_bytes(number);
  }

  const DataContext* context_of(const Group& replicas) {
    const auto [known, is_new] = contexts_.try_emplace(replicas.agents.first);
    const Value* options = is_new ? facts_.estimate.options(replicas.name, replicas.protocol) : nullptr;
    if (const Value* written = options ? context_in(replicas.protocol, *options) : nullptr) {
      Diagnostics reported_by_protocol;
      const Roster& roster = facts_.roster.whole();
      const AgentId first = replicas.agents.first;
      if (const auto choice = ParamType<DataContextChoice>::read(*written, reported_by_protocol))
        known->second = choice->make({roster, roster.group_of(first), first, facts_.seed, 0, facts_.estimate});
    }
    return known->second.get();
  }

  const RunFacts facts_;
  const ProposingClients clients_;
  /// The key is the first replica of a group.
  std::map<AgentId, std::shared_ptr<const DataContext>> contexts_;
  /// The size of each client's latest request, if its requests are proposals or bundles.
  std::map<AgentId, std::uint32_t> attached_bytes_;
};

class ExternalValidity final : public Checker {
 public:
  ExternalValidity(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), judge_(facts) {}

  bool reads_record(const RecordType& kind) const override {
    return RequestJudge::reads_record(kind) || is_kind_among<Executed>(kind);
  }

  /// If messages take no time, an execution can precede its request within an instant, so either event can be first.
  void observe(const Event& event) override {
    if (std::optional<RequestJudge::Judgement> request = judge_.observe(event)) {
      const Digest& digest = event.record->as<RequestIssued>()->digest;
      if (request->reason.empty()) {
        valid_.try_emplace(digest_hash(digest), unexplained_.erase(digest) > 0);
      } else {
        invalid_.try_emplace(digest, std::move(*request));
      }
    }

    const auto* executed = event.record->as<Executed>();
    if (!executed || !scope_.covers(event.agent)) return;
    if (const auto valid = valid_.find(digest_hash(executed->request_digest)); valid != valid_.end())
      valid->second = true;
    else
      unexplained_.try_emplace(executed->request_digest, Execution{event, executed->sequence});
  }

  Verdict conclude(const RunEnd&) override {
    CaseCounts cases;
    const std::pair<const Digest, Execution>* first = nullptr;
    for (const auto& each : unexplained_) {
      const bool is_invalid = invalid_.contains(each.first);
      std::uint64_t& count = is_invalid ? cases.violated : cases.excused;
      count++;
      if (is_invalid && (!first || each.second.at.time < first->second.at.time)) first = &each;
    }

    std::uint64_t judged = invalid_.size();
    for (const auto& [hash, is_executed] : valid_) judged += is_executed;
    cases.held = judged - cases.violated;

    if (first) return with_cases(violation(invalid_.at(first->first), first->second, judged), cases);
    std::string detail =
        fmt::format("{}, {} of them invalid and not executed", counted(judged, "request"), invalid_.size());
    if (cases.excused > 0) detail += fmt::format("; {} could not be judged", counted(cases.excused, "other"));
    return with_cases({true, std::move(detail), judged + cases.excused}, cases);
  }

 private:
  struct Execution {
    EventPlace at;
    std::uint64_t slot;
  };

  Verdict violation(const RequestJudge::Judgement& request, const Execution& execution, std::uint64_t judged) const {
    return {false,
            fmt::format("{} executed {} in slot {} at {:.6f} s, although it is invalid: {}",
                        roster_.name(execution.at.agent), judge_.name_of(request), execution.slot,
                        seconds(execution.at.time), request.reason),
            judged,
            {{execution.at.agent}, {{"slot", execution.slot}}, {request.issued, execution.at}}};
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  RequestJudge judge_;
  /// Whether each valid request has been executed, by the hash of its digest.
  std::map<std::uint64_t, bool> valid_;
  std::map<Digest, RequestJudge::Judgement> invalid_;
  /// The first honest execution of each request that is not known to be valid.
  std::map<Digest, Execution> unexplained_;
};

class JustifiedRefusal final : public Checker {
 public:
  JustifiedRefusal(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), judge_(facts) {}

  bool reads_record(const RecordType& kind) const override {
    return RequestJudge::reads_record(kind) || is_kind_among<RefusalAccepted, RequestCompleted>(kind);
  }

  void observe(const Event& event) override {
    if (!scope_.covers(event.agent)) return;
    if (const std::optional<RequestJudge::Judgement> request = judge_.observe(event)) {
      open_.insert_or_assign({event.agent, request->number}, *request);
    } else if (const auto* completed = event.record->as<RequestCompleted>()) {
      cases_.held += open_.erase({event.agent, completed->request});
    } else if (const auto* refusal = event.record->as<RefusalAccepted>()) {
      on_refusal(event, *refusal);
    }
  }

  Verdict conclude(const RunEnd&) override {
    const std::uint64_t answers = cases_.held + cases_.violated + cases_.excused;
    if (violation_) return with_cases(violation_.verdict(answers), cases_);
    std::string detail = fmt::format("{}, including {}", counted(answers, "answer"), counted(refusals_, "refusal"));
    if (cases_.excused > 0) detail += fmt::format("; {} could not be judged", cases_.excused);
    return with_cases({true, std::move(detail), answers}, cases_);
  }

 private:
  void on_refusal(const Event& event, const RefusalAccepted& refusal) {
    refusals_++;
    const auto open = open_.extract({event.agent, refusal.request});
    if (!open) {
      cases_.excused++;
      return;
    }

    const RequestJudge::Judgement& request = open.mapped();
    if (!request.reason.empty() && request.reason == refusal.reason) {
      cases_.held++;
      return;
    }

    cases_.violated++;
    violation_.note(fmt::format("{} was refused at {:.6f} s with the reason `{}`, although {}", judge_.name_of(request),
                                seconds(event.time), refusal.reason,
                                request.reason.empty() ? "it is valid" : "the context says `" + request.reason + "`"),
                    {{event.agent}, {{"request", refusal.request}}, {request.issued, event}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  RequestJudge judge_;
  std::map<std::pair<AgentId, std::uint64_t>, RequestJudge::Judgement> open_;
  CaseCounts cases_;
  std::uint64_t refusals_ = 0;
  Violation violation_;
};

const bool registered =
    CheckerCatalog::add<ExternalValidity>(
        {.name = "external_validity",
         .family = "consensus",
         .summary = "no honest replica executes a request that the validity predicate rejects",
         .about = "A case is an executed or invalid request of a `consensus_client` whose replicas have a `context`. "
                  "Other executed requests "
                  "are excused, because their content is not known.",
         .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}}) &&
    CheckerCatalog::add<JustifiedRefusal>(
        {.name = "justified_refusal",
         .family = "consensus",
         .summary = "clients accept a refusal only if the validity predicate rejects the request for that reason",
         .about = "A case is a result or a refusal that an honest `consensus_client` accepts from replicas with a "
                  "`context`.",
         .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
