#include "faults/behaviours/consensus/rival_values.hpp"

#include <algorithm>
#include <utility>

#include "core/estimate.hpp"
#include "core/groups/stack.hpp"
#include "faults/behaviours/collusion.hpp"
#include "faults/behaviours/consensus/rival_proposal.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// Each such fault of an agent doubles its instances. An agent with more of them only alters its messages, and the
/// note `no_equivocation` reports that.
constexpr std::size_t kRivalFaultsMax = 6;

bool has_proposal_role(const Record& message) {
  return message.meaning().role == MessageRole::proposal;
}

}  // namespace

RivalValues::RivalValues(std::string_view name, const Deployment& deployment, const MessageOptions& options,
                         std::optional<Probability> share)
    : Behaviour(name, deployment, options) {
  if (!share || !orders_client_requests(deployment.group.protocol)) return;

  for (const PlannedFault& fault : deployment.roster.planned_faults(deployment.self))
    if (fault.behaviour == name) planned_windows_.push_back(fault.window);
  hears_own_camp_ = traits_of(ProtocolKind::kName, deployment.group.protocol).replica.every_replica_proposes;
  const bool may_get_requests = hears_own_camp_ || deployment.roster.groups().size() > 1;
  if (!may_get_requests || planned_windows_.size() > kRivalFaultsMax) return;

  const bool is_selective = !options.kinds.types.empty() || options.when;
  alters_messages_ = !camps_.emplace(name, *share, deployment).can_fork() || is_selective;
  hears_own_camp_ = hears_own_camp_ && !is_selective;
  sync_time_ = deployment.estimate.of(deployment.group.agents).sync;
}

// Inputs.

void RivalValues::on_input(const View& view, const Input& input, Outbox& out) {
  if (!camps_) return forward(view, input, out);
  if (!second_) {
    second_ = another_inner();
    second_random_ = view.random;
  }

  if (const auto* message = std::get_if<Message>(&input)) {
    hear(view, *message, out);
  } else {
    step_first(view, input, out);
    if (!std::holds_alternative<TimerFired>(input) && !std::holds_alternative<WorkFinished>(input))
      step_second(view, input, out);
  }

  offer_variant(view, out);
  spares_proposal_ = false;
}

void RivalValues::on_timer(const View& view, TimerKey key, Outbox& out) {
  if (key.name == kHeldVote) {
    if (const auto vote = held_votes_.take(key.id)) send_to_camp(view, *vote, Camp::second, out);
  } else if (const auto inner = second_timers_.release(key.id)) {
    step_second(view, TimerFired{*inner}, out);
  }
}

void RivalValues::on_work(const View& view, const WorkFinished& finished, Outbox& out) {
  if (const auto inner = second_work_.release(finished.key.id))
    step_second(view, WorkFinished{*inner, finished.completed}, out);
}

void RivalValues::hear(const View& view, const Message& message, Outbox& out) {
  const Camp camp = camps_->of(message.from);
  const auto is_open = [&](const TimeWindow& planned) { return planned.contains(view.now); };

  // Outside its own window, this layer leaves an envelope to the agent's fault that acts now.
  if (const auto* wrapped = message.body->as<Collusion>();
      wrapped && (acts(view) || std::ranges::none_of(planned_windows_, is_open))) {
    if (!wrapped->body) return;
    note_proposal(message.from, *wrapped->body);
    const Message inner{message.from, wrapped->body};
    if (wrapped->face == 0) return step_first(view, inner, out);
    return step_second(view, inner, out);
  }

  if (acts(view) && camp == Camp::clients) return hear_request(view, message, out);

  note_proposal(message.from, *message.body);
  const bool divided = hears_own_camp_ && acts(view);
  if (!divided || camp != Camp::second) step_first(view, message, out);
  if (!divided || camp != Camp::first) step_second(view, message, out);
}

void RivalValues::hear_request(const View& view, const Message& request, Outbox& out) {
  const bool overtakes = withheld_ && withheld_->body != request.body && std::exchange(swaps_requests_, false);
  step_first(view, request, out);
  if (overtakes || spares_proposal_) step_second(view, request, out);
  release_request(view, out);
  if (!overtakes && !spares_proposal_) withheld_ = WithheldRequest{request.from, request.body};
}

void RivalValues::note_proposal(AgentId leader, const Record& message) {
  if (!has_proposal_role(message)) return;
  const bool expects_rivals = camps_->can_fork() || hears_own_camp_ || camps_->of(leader) == Camp::accomplices;
  alters_messages_ = !expects_rivals || !selects(message);
}

void RivalValues::step_first(const View& view, const Input& input, Outbox& out) {
  stepping_second_ = false;
  forward(view, input, out);
  if (spares_proposal_) release_request(view, out);
}

void RivalValues::step_second(const View& view, const Input& input, Outbox& out) {
  if (view.now >= window().until) return;

  stepping_second_ = true;
  View without_disk = view;  // the disk belongs to the first instance
  without_disk.disk = nullptr;

  // The second instance takes no simulated time, so the replica keeps its pace, also before the fault begins.
  out.spend(view.crypto.take_spent());
  const Duration spent = out.spent();

  std::swap(view.random, *second_random_);
  forward(*second_, without_disk, input, out);
  std::swap(view.random, *second_random_);

  view.crypto.take_spent();
  out.spend(spent - out.spent());

  if (!own_proposals_.empty()) abandon_variant(view, out);
}

void RivalValues::release_request(const View& view, Outbox& out) {
  if (const auto request = std::exchange(withheld_, std::nullopt))
    step_second(view, Message{request->client, request->body}, out);
}

// The variant of a proposal.

void RivalValues::offer_variant(const View& view, Outbox& out) {
  const std::optional<Send> proposal = std::exchange(unanswered_, std::nullopt);
  if (!proposal || !withheld_ || refuses_variants_ || hears_own_camp_) return;
  const RecordPtr rival = with_repeated_request(*proposal->body, view.crypto, view.self);
  if (!rival) return;

  variant_ = Send{Recipients::range(view.peers), rival};
  step_second(view, Message{view.self, rival}, out);
}

void RivalValues::send_variant_if_voted(const View& view, const Meaning& vote, Outbox& out) {
  if (!variant_ || vote.role != MessageRole::vote) return;
  const Meaning proposal = variant_->body->meaning();
  if (vote.view != proposal.view || vote.slot != proposal.slot) return;

  send_to_camp(view, *variant_, Camp::second, out);
  variant_.reset();
  withheld_.reset();
  own_proposals_.clear();
  swaps_requests_ = false;
}

void RivalValues::abandon_variant(const View& view, Outbox& out) {
  variant_.reset();
  for (const Send& proposal : std::exchange(own_proposals_, {})) send_to_camp(view, proposal, Camp::second, out);
}

// Effects.

void RivalValues::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  if (stepping_second_) {
    on_second_effect(view, wanted, out);
  } else {
    on_first_effect(view, wanted, out);
  }
}

void RivalValues::on_first_effect(const View& view, const Effect& wanted, Outbox& out) {
  // A protocol whose messages declare no roles shows by this event that the replica leads.
  if (emitted_as<Proposed>(wanted) && acts(view)) swaps_requests_ = true;

  const auto* send = std::get_if<Send>(&wanted);
  if (!send || !acts(view)) return out.put(wanted);

  if (has_proposal_role(*send->body) && !(unanswered_ && unanswered_->body == send->body)) {
    note_proposal(view.self, *send->body);
    swaps_requests_ = strikes(view, *send->body);
    spares_proposal_ = !swaps_requests_;
    if (swaps_requests_) {
      unanswered_ = *send;
      inject(out, "equivocated", send->body->type->name);
    }
  }
  send_to_camp(view, *send, Camp::first, out);
}

void RivalValues::on_second_effect(const View& view, const Effect& wanted, Outbox& out) {
  const auto on_send = [&](const Send& send) {
    if (!acts(view)) return;
    if (has_proposal_role(*send.body)) {
      unanswered_.reset();
      if (variant_) return own_proposals_.push_back(send);
    }

    if (!own_proposals_.empty()) abandon_variant(view, out);
    send_variant_if_voted(view, send.body->meaning(), out);

    if (sync_time_ > Duration::zero() && send.body->meaning().role == MessageRole::vote && !held_votes_.full())
      return out.set_timer(timer(kHeldVote, held_votes_.add(send)), sync_time_);
    send_to_camp(view, send, Camp::second, out);
  };

  std::visit(
      Overload{
          on_send,
          [&](const SetTimer& set) {
            out.put(SetTimer{timer(kOfSecondInstance, second_timers_.number_of(set.key)), set.after, set.after_sent});
          },
          [&](const CancelTimer& cancel) {
            const std::uint64_t number = second_timers_.number_of(cancel.key);
            second_timers_.release(number);
            out.cancel_timer(timer(kOfSecondInstance, number));
          },
          [&](const Compute& compute) { out.compute(work(0, second_work_.number_of(compute.key)), compute.flops); },
          [](const Transfer&) {},  // The transfers of the first instance reach both camps.
          [&](const Emit& emit) { on_second_event(view, emit, out); }},
      wanted);
}

/// Only proposals and votes enter the trace. The other events would repeat those of the first instance.
void RivalValues::on_second_event(const View& view, const Emit& emit, Outbox& out) {
  if (!acts(view)) return;

  if (const auto* refused = emit.event->as<ProposalRefused>(); refused && variant_ && refused->proposer == view.self) {
    refuses_variants_ = true;
    abandon_variant(view, out);
  }

  const auto* voted = emit.event->as<Voted>();
  const auto* proposed = emit.event->as<Proposed>();
  if (proposed) own_value_ = proposed->digest;
  if (voted && voted->digest == own_value_) abandon_variant(view, out);
  if (voted) send_variant_if_voted(view, {MessageRole::vote, {}, voted->view, voted->sequence}, out);
  if (voted || proposed) out.put(emit);
}

void RivalValues::send_to_camp(const View& view, const Send& send, Camp camp, Outbox& out) {
  const auto envelope = [&] {
    return share(Collusion{.face = static_cast<std::uint8_t>(camp == Camp::second), .body = send.body});
  };

  if (send.to.is_one() && send.to.only() == view.self) return out.send(view.self, envelope());
  if (send.body->as<Collusion>()) {
    // Another fault of the agent has made this envelope.
    if (camp == Camp::first) out.put(send);
    return;
  }

  std::vector<AgentId> receivers, accomplices;
  send.to.each(view.self, [&](AgentId to, std::uint32_t) {
    const Camp theirs = camps_->of(to);
    if (theirs == Camp::accomplices) accomplices.push_back(to);
    if (theirs == camp || theirs == Camp::clients) receivers.push_back(to);
  });

  if (!accomplices.empty()) out.multicast(std::move(accomplices), envelope());
  if (receivers.empty()) return;

  const bool alters =
      camp == Camp::second && alters_messages_ && !has_proposal_role(*send.body) && strikes(view, *send.body);
  const RecordPtr lie = alters ? altered_message(view, *send.body) : nullptr;
  if (lie)
    inject(out, "equivocated", send.body->type->name, receivers.size() == 1 ? receivers.front() : kNobody,
           receivers.size());
  out.multicast(std::move(receivers), lie ? lie : send.body);
}

}  // namespace conclave
