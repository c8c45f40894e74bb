// What protocols that agree on one value at a time have in common: the first slot, then the second, and so on, each
// with one request and with views of its own from 0 on. Everything about clients is here, and how a replica that has
// missed a decision learns of it: who still wants another view for a decided slot is shown the votes that decided it.
//
// Votes are records of their own for each phase, and all have the fields slot, view, digest and signature.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "campaigns/bugs/view_reports.hpp"
#include "core/catalog.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/service.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

/// These votes have decided a slot.
struct SlotDecided : RecordOf<SlotDecided> {
  static constexpr std::string_view kName = "slot_decided";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  BatchPtr batch;
  std::string kind;  ///< of the votes
  QuorumProof votes;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("batch", self.batch);
    field("kind", self.kind);
    field("votes", self.votes);
  }
  Meaning meaning() const { return {MessageRole::none, "decided", view, slot}; }
};
using SlotDecidedPtr = std::shared_ptr<const SlotDecided>;

/// The votes of one phase in a slot.
template <class Vote>
class SlotVotes {
 public:
  using VotePtr = std::shared_ptr<const Vote>;

  /// Counts the first vote of a replica in a view. Returns all that agree with this one.
  std::vector<VotePtr> add(AgentId from, const VotePtr& vote) {
    views_[vote->view].try_emplace(from, vote);
    return alike(vote->view, vote->digest);
  }
  std::vector<VotePtr> alike(std::uint64_t view, const Digest& digest) const {
    std::vector<VotePtr> found;
    if (const auto votes = views_.find(view); votes != views_.end())
      for (const auto& [replica, vote] : votes->second)
        if (vote->digest == digest) found.push_back(vote);
    return found;
  }
  /// What the replica has voted for in the view, or nullptr.
  VotePtr of(AgentId replica, std::uint64_t view) const {
    const auto votes = views_.find(view);
    if (votes == views_.end()) return nullptr;
    const auto vote = votes->second.find(replica);
    return vote == votes->second.end() ? nullptr : vote->second;
  }
  void clear() { views_.clear(); }

 private:
  std::map<std::uint64_t, std::map<AgentId, VotePtr>> views_;
};

class SingleSlot : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) final {
    match(
        input, [&](const Message& message) { receive(view, message.from, message.body, out); },
        [&](const TimerFired&) {
          patient_ = false;
          if (!service_.waiting() && held_.empty()) return;
          out.emit(PhaseTimedOut{.phase = phase(), .view = view_, .sequence = slot_});
          give_up(view, out);
          wait(out);
        },
        [&](const Restarted&) { wait_again(out); });
  }

 protected:
  SingleSlot(const AgentRange& replicas, std::optional<std::uint32_t> f, Duration timeout)
      : n_(replicas.count), f_(f.value_or(most_faulty(n_))), replicas_(replicas), timeout_(timeout) {}

  // What a protocol adds. All of it is about the slot at hand.

  /// There is something to agree on: the leader proposes it, if it has not and may.
  virtual void propose(const View& view, Outbox& out) = 0;
  /// A message of a replica, the own ones left out.
  virtual void hear(const View& view, AgentId from, const RecordPtr& body, Outbox& out) = 0;
  /// The patience with this view is over. To be told of a decision, say something with the role `view_change`.
  virtual void give_up(const View& view, Outbox& out) = 0;
  /// True if these are votes that decide the slot, by proven_by().
  virtual bool proves(const View& view, const SlotDecided& decided) const = 0;
  /// Forgets the slot: the next one begins.
  virtual void forget() = 0;
  /// What is waited for, as in PhaseTimedOut.
  virtual std::string phase() const = 0;

  // What it can use.

  AgentId leader(std::uint64_t view) const { return replicas_[view % n_]; }
  std::uint64_t slot() const { return slot_; }
  std::uint64_t view_number() const { return view_; }

  /// The next request to agree on, or nullptr.
  BatchPtr wanted() const { return service_.waiting() ? share(Batch{.requests = {service_.oldest()}}) : nullptr; }
  /// True if it is one request, signed by its client.
  bool sound(const View& view, const BatchPtr& batch) const {
    return batch && batch->requests.size() == 1 && service_.authentic(view, batch->requests.front());
  }

  /// Keeps what a digest stands for.
  void remember(const BatchPtr& batch) { batches_.emplace(batch->digest(), batch); }
  /// Nullptr if nobody has said what it stands for.
  BatchPtr find(const Digest& digest) const {
    const auto known = batches_.find(digest);
    return known == batches_.end() ? nullptr : known->second;
  }

  /// True if it is signed, and not of a view so far ahead that it is not kept.
  template <class Vote>
  bool sound(const View& view, const Vote& vote, AgentId from) const {
    return vote.view <= view_ + kViewsAhead && view.crypto.verify(vote, from);
  }
  /// True if at least so many have voted for this batch by votes of this kind.
  template <class Vote>
  static bool proven_by(const View& view, const SlotDecided& decided, std::uint32_t least) {
    return decided.kind == Vote::kName && decided.votes.count() >= least &&
           view.crypto.verify(decided,
                              Vote{.slot = decided.slot, .view = decided.view, .digest = decided.batch->digest()},
                              view.peers, decided.votes);
  }

  void enter_view(std::uint64_t next, Outbox& out) {
    view_ = next;
    out.emit(ViewEntered{.view = view_, .leader = leader(view_)});
    wait_again(out);
  }

  /// Patience with this view begins anew.
  void wait_again(Outbox& out) {
    patient_ = false;
    wait(out);
  }

  /// Requires that the batch is known.
  template <class Vote>
  void decide(const View& view, const std::vector<std::shared_ptr<const Vote>>& votes, Outbox& out) {
    decide(view,
           share(SlotDecided{.slot = slot_,
                             .view = votes.front()->view,
                             .batch = find(votes.front()->digest),
                             .kind = std::string(Vote::kName),
                             .votes = view.crypto.prove(view.peers, votes, ProofForm::list)}),
           out);
  }

  const std::uint32_t n_;
  const std::uint32_t f_;

 private:
  static constexpr TimerKey kPatience{};
  static constexpr std::uint64_t kDoublingsMax = 6;
  static constexpr std::uint64_t kViewsAhead = 16;
  /// Messages about later slots that are kept at most.
  static constexpr std::size_t kHeldMax = 256;

  void decide(const View& view, const SlotDecidedPtr& decided, Outbox& out) {
    const BatchPtr& batch = decided->batch;
    out.emit(Decided{.view = decided->view, .sequence = slot_, .digest = batch->digest()});
    service_.execute(view, decided->view, slot_, batch->digest(), batch->requests, out);
    decided_.push_back(decided);
    slot_++;
    view_ = 0;
    batches_.clear();
    patient_ = false;
    out.cancel_timer(kPatience);
    forget();
    go_on(view, out);
  }

  void receive(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
    if (body->as<ClientRequest>()) {
      if (service_.admit(view, std::static_pointer_cast<const ClientRequest>(body), out) == Service::Admission::kept)
        go_on(view, out);
      return;
    }
    const Meaning meaning = body->meaning();
    if (!view.peers.contains(from) || !meaning.slot) return;
    if (*meaning.slot > slot_) {
      if (held_.size() < kHeldMax) held_.emplace_back(from, body);
      return wait(out);
    }
    if (*meaning.slot < slot_) {
      if (meaning.role == MessageRole::view_change && *meaning.slot > 0) out.send(from, decided_[*meaning.slot - 1]);
      return;
    }
    if (const auto* decided = body->as<SlotDecided>()) {
      if (sound(view, decided->batch) && proves(view, *decided))
        decide(view, std::static_pointer_cast<const SlotDecided>(body), out);
      return;
    }
    hear(view, from, body, out);
  }

  /// Begins with a slot once there is something to agree on, and hears what has come too early.
  void go_on(const View& view, Outbox& out) {
    wait(out);
    const std::uint64_t at_hand = slot_;
    if (service_.waiting()) propose(view, out);
    for (std::size_t i = 0; i < held_.size() && slot_ == at_hand;) {
      if (held_[i].second->meaning().slot > slot_) {
        i++;
        continue;
      }
      const auto [from, body] = held_[i];
      held_.erase(held_.begin() + static_cast<std::ptrdiff_t>(i));
      receive(view, from, body, out);
    }
  }

  void wait(Outbox& out) {
    if (patient_ || (!service_.waiting() && held_.empty())) return;
    patient_ = true;
    out.set_timer(kPatience, timeout_ * (std::int64_t{1} << std::min(view_, kDoublingsMax)));
  }

  const AgentRange replicas_;
  const Duration timeout_;
  Service service_;
  std::uint64_t slot_ = 1;
  std::uint64_t view_ = 0;
  std::vector<SlotDecidedPtr> decided_;              ///< slot by slot
  std::map<Digest, BatchPtr> batches_;               ///< that may be decided for the slot
  std::vector<std::pair<AgentId, RecordPtr>> held_;  ///< about later slots
  bool patient_ = false;                             ///< the timer is set
};

}  // namespace conclave
