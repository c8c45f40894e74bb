#include "observers/outcomes/consensus/proposal_results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/results/result_detail.hpp"
#include "core/text/wording.hpp"
#include "observers/outcomes/values.hpp"
#include "words/consensus/refusals.hpp"

namespace conclave {

bool ProposalResults::has_proposals(AgentId client) const {
  const ProposingClients::ClientGroup* group = clients_.find(client);
  return group && !group->proposals.empty();
}

void ProposalResults::observe(const Event& event) {
  proposed_.observe(event);
  if (event.kind == EventKind::sent) return;

  if (const auto* issued = event.record->as<RequestIssued>()) {
    if (has_proposals(event.agent))
      issued_.try_emplace({event.agent, issued->request}, Issue{event.time, issued->digest});
  } else if (const auto* refusal = event.record->as<RefusalAccepted>()) {
    if (!has_proposals(event.agent)) return;
    Fate& fate = fates_[refusal->request_digest];
    fate.refused = true;
    fate.reason = refusal->reason;
  } else if (!roster_.is_attacker(event.agent)) {
    observe_replica(event);
  }
}

void ProposalResults::observe_replica(const Event& event) {
  const AgentRange group = roster_.group_of(event.agent).agents;
  if (const auto* decided = event.record->as<Decided>()) {
    slots_[{group.first, decided->sequence}].deciders[decided->digest].add(group.rank(event.agent), group.count);
    std::uint64_t& highest = highest_decided_[group.first];
    highest = std::max(highest, decided->sequence);
  } else if (const auto* executed = event.record->as<Executed>(); executed && has_proposals(executed->client)) {
    Fate& fate = fates_[executed->request_digest];
    if (!fate.slot) {
      fate.slot = executed->sequence;
      fate.value = executed->digest;
    }
  } else if (const auto* refused = event.record->as<ProposalRefused>(); refused && has_proposals(refused->proposer)) {
    Fate& fate = fates_[refused->digest];
    if (fate.reason.empty()) fate.reason = refused->reason;
    fate.refusers.add(group.rank(event.agent), group.count);
    fate.refused_after_slot = highest_decided_[group.first];
  } else if (const auto* accused = event.record->as<Accused>()) {
    on_accused(group, *accused);
  }
}

void ProposalResults::on_accused(AgentRange group, const Accused& accused) {
  slots_[{group.first, accused.sequence}].accused.emplace(accused.accused, accused.offence);
  if (accused.offence != Offence::invalid_proposal) return;
  for (const RecordPtr& evidence : accused.evidence)
    for (const Digest& digest : enclosed_requests(*evidence))
      fates_[digest].proposers.emplace(accused.accused, accused.offence);
}

const ProposalResults::Fate& ProposalResults::fate_of(const Key& request) const {
  static const Fate kUnknown;
  const auto issue = issued_.find(request);
  const auto fate = issue == issued_.end() ? fates_.end() : fates_.find(issue->second.digest);
  return fate == fates_.end() ? kUnknown : fate->second;
}

/// The account leaves out Byzantine clients, and only the account has the requests that were never issued.
std::vector<ProposalResults::Offer> ProposalResults::offers(Time end) const {
  std::map<Key, Offer> by_request;
  requests_.each(end, [&](const WorkUnit& unit) {
    const Key request{unit.owner, unit.number};
    if (has_proposals(unit.owner)) by_request.try_emplace(request, Offer{unit.offered, request, unit.count});
  });
  for (const auto& [request, issue] : issued_) by_request.try_emplace(request, Offer{issue.at, request, 1});

  std::vector<Offer> all;
  all.reserve(by_request.size());
  for (const auto& [request, offer] : by_request) all.push_back(offer);
  std::ranges::stable_sort(all, {}, &Offer::at);
  return all;
}

ProposalResults::Counts ProposalResults::count(const std::vector<Offer>& offered) const {
  Counts counts;
  for (const Offer& offer : offered) {
    const Fate& fate = fate_of(offer.first);
    counts.offered += offer.count;
    counts.decided += fate.slot.has_value();
    counts.refused += fate.refused && !fate.slot;
  }
  return counts;
}

std::string ProposalResults::reason_of(const Key& request) const {
  const Fate& fate = fate_of(request);
  if (!fate.reason.empty()) return fate.reason;
  return issued_.contains(request) ? "no replica had executed it when the run ended" : "its client never sent it";
}

/// Names the round of an open proposal, if a leader has proposed it for a slot that is undecided.
void ProposalResults::add_failed_round(const Key& request, const Group& group, const RoundFailure& failure,
                                       OrderedJson& row) const {
  const auto issue = issued_.find(request);
  const std::optional<std::uint64_t> slot =
      issue == issued_.end() ? std::nullopt : proposed_.slot_of(issue->second.digest);
  const std::string reason = slot ? failure(group, *slot) : "";
  if (reason.empty()) return;

  row["round_id"] = *slot;
  if (fate_of(request).reason.empty()) row["reason"] = reason;
}

OrderedJson ProposalResults::row(const Key& request, const AddSupport& support, const RoundFailure& failure) const {
  static const Slot kNoSlot;
  const ProposingClients::ClientGroup& clients = *clients_.find(request.first);
  const Group& group = *clients.replicas;
  const Fate& fate = fate_of(request);
  const char* const undecided = fate.refused ? "refused" : "open";
  OrderedJson out{{"name", clients.proposals.of_request(request.second).name},
                  {"client", roster_.name(request.first)},
                  {"request", request.second},
                  {"status", fate.slot ? "decided" : undecided},
                  {"consensus_reached", fate.slot.has_value()},
                  {"reason", fate.slot ? OrderedJson() : OrderedJson(reason_of(request))},
                  {"round_id", fate.slot ? OrderedJson(*fate.slot) : OrderedJson()}};
  if (!fate.slot && !fate.refused) add_failed_round(request, group, failure, out);

  const auto known = fate.slot ? slots_.find({group.agents.first, *fate.slot}) : slots_.end();
  const Slot& slot = known == slots_.end() ? kNoSlot : known->second;
  if (fate.slot) {
    const auto deciders = slot.deciders.find(fate.value);
    support(out, group, *fate.slot, deciders == slot.deciders.end() ? VoteSet() : deciders->second);
  } else {
    support(out, group, fate.refused_after_slot + 1, fate.refusers);
  }

  OrderedJson& detected = out["byzantine_detected"] = OrderedJson::array();
  for (const auto& [accused, offence] : fate.slot ? slot.accused : fate.proposers)
    detected.push_back({{"agent", roster_.name(accused)}, {"type", kOffenceNames[static_cast<std::size_t>(offence)]}});

  out.get_ref<OrderedJson::object_t&>().shrink_to_fit();  // A long list would keep the spare room of every row.
  return out;
}

void ProposalResults::add_results(OrderedJson& out, Time end, const ResultDetail& detail, const AddSupport& support,
                                  const RoundFailure& failure) const {
  constexpr std::size_t kUsualRows = 1000;
  const std::vector<Offer> offered = offers(end);
  const Counts counts = count(offered);
  out["proposals_offered"] = counts.offered;
  out["proposals_decided"] = counts.decided;
  out["proposals_refused"] = counts.refused;

  const std::size_t most = std::max(detail.entries_most("proposals", kUsualRows), clients_.proposals());
  OrderedJson rows = OrderedJson::array();
  for (const Offer& offer : offered)
    for (std::uint64_t i = 0; i < offer.count && rows.size() < most; i++)
      rows.push_back(row({offer.first.first, offer.first.second + i}, support, failure));
  put_list(out, "proposals", std::move(rows), counts.offered);
}

void ProposalResults::add_figures(SummaryFigures& figures, Time end) const {
  const std::vector<Offer> offered = offers(end);
  const Counts counts = count(offered);
  const std::uint64_t open = counts.offered - counts.decided - counts.refused;
  figures.add_key(fmt::format("{}: {} decided, {} refused{}", counted(counts.offered, "proposal"), counts.decided,
                              counts.refused, open > 0 ? fmt::format(", {} open", open) : ""));

  for (const Offer& offer : offered) {
    const Fate& fate = fate_of(offer.first);
    if (!fate.refused || fate.slot) continue;
    const NamedProposal& proposal = clients_.find(offer.first.first)->proposals.of_request(offer.first.second);
    figures.add_key(
        fmt::format("{} {}: {}", counts.refused > 1 ? "first refused" : "refused", proposal.name, fate.reason));
    return;
  }
}

}  // namespace conclave
