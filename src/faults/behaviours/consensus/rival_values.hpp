// Equivocation with two valid values, for the replicas of any consensus protocol.
//
// As in two_faced.cpp, two honest instances share one identity. Each sends to one camp of the honest replicas, and to
// the same instance of each accomplice. Here both instances hear all honest replicas, so they stay in step until one
// of the accomplices leads. The second instance lacks the latest request, which gives the leader a rival value:
//
//   1. If several requests wait, the second instance proposes another batch by itself.
//   2. Otherwise it receives a variant of the first instance's proposal (rival_proposal.hpp). If it votes for the
//      variant, the protocol accepts that value, and the second camp gets it too.
//   3. If it does not vote, it receives the next request before the withheld one, and proposes that.
//
// In the first two cases both values leave at once. That matters if replicas forward certificates, as in Simplex,
// because the certificate for the earlier value would reach the other camp before the rival.
//
// Under an honest leader there is no rival, so the second camp gets altered messages instead. Accomplices that can
// fork do not alter any: they need both camps to keep up until one of them leads.
//
// This also works with one slow client. Under an honest leader, up to f equivocating replicas send altered votes
// instead.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/behaviour.hpp"
#include "faults/behaviours/consensus/rival_camps.hpp"
#include "faults/behaviours/put_off.hpp"

namespace conclave {

class RivalValues : public Behaviour {
 protected:
  /// Without a `share`, or on an agent that orders no requests, no second instance runs.
  RivalValues(std::string_view name, const Deployment& deployment, const MessageOptions& options,
              std::optional<Probability> share);

  /// This class's on_effect() may be called only if this is true.
  bool runs_two_instances() const { return camps_.has_value(); }
  void on_input(const View& view, const Input& input, Outbox& out) override;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) override;
  void on_work(const View& view, const WorkFinished& finished, Outbox& out) override;

  /// The version of a message that the second camp gets under an honest leader; nullptr if there is none.
  virtual RecordPtr altered_message(const View& view, const Record& message) const = 0;

 private:
  using Camp = RivalCamps::Camp;
  enum Timer : std::uint32_t { kOfSecondInstance, kHeldVote };
  struct WithheldRequest {
    AgentId client;
    RecordPtr body;
  };
  /// Numbers the timers or computations of the second instance, so that they become this layer's own. The bit
  /// kSecondTwin would not do, because an agent can have several behaviours with two instances.
  template <class Key>
  class KeyNumbers {
   public:
    std::uint64_t number_of(const Key& key) {
      const auto [entry, added] = numbers_.try_emplace(key, next_);
      if (added) keys_.emplace(next_++, key);
      return entry->second;
    }
    std::optional<Key> release(std::uint64_t number) {
      const auto entry = keys_.extract(number);
      if (!entry) return std::nullopt;
      numbers_.erase(entry.mapped());
      return entry.mapped();
    }

   private:
    std::map<Key, std::uint64_t> numbers_;
    std::map<std::uint64_t, Key> keys_;
    std::uint64_t next_ = 0;
  };

  void hear(const View& view, const Message& message, Outbox& out);
  void hear_request(const View& view, const Message& request, Outbox& out);
  void note_proposal(AgentId leader, const Record& message);
  void step_first(const View& view, const Input& input, Outbox& out);
  void step_second(const View& view, const Input& input, Outbox& out);
  void release_request(const View& view, Outbox& out);
  void offer_variant(const View& view, Outbox& out);
  void send_variant_if_voted(const View& view, const Meaning& vote, Outbox& out);
  void abandon_variant(const View& view, Outbox& out);
  void on_first_effect(const View& view, const Effect& wanted, Outbox& out);
  void on_second_effect(const View& view, const Effect& wanted, Outbox& out);
  void on_second_event(const View& view, const Emit& emit, Outbox& out);
  void send_to_camp(const View& view, const Send& send, Camp camp, Outbox& out);

  std::optional<RivalCamps> camps_;
  std::vector<TimeWindow> planned_windows_;  ///< The periods of all the agent's faults with this name.
  /// If every replica proposes, each instance hears only its camp, so that their blocks have different parents.
  bool hears_own_camp_ = false;

  std::unique_ptr<Protocol> second_;
  std::optional<Random> second_random_;  ///< A copy of the agent's stream, which the second instance must not advance.
  KeyNumbers<TimerKey> second_timers_;
  KeyNumbers<WorkKey> second_work_;
  /// The second instance has no disk. Its votes wait for the time of a sync, or its camp would always decide first.
  Duration sync_time_{};
  PutOff<Send> held_votes_;
  bool stepping_second_ = false;

  std::optional<WithheldRequest> withheld_;  ///< The request that the second instance has not received yet.
  std::optional<Send> unanswered_;           ///< The first instance's proposal of this step, until it has a rival.
  std::optional<Send> variant_;              ///< The rival proposal that waits for the vote of the second instance.
  /// The second instance can learn the request from the variant, and propose it before it votes. That proposal waits
  /// until the end of the step, or until a vote shows which of the two the instance supports.
  std::vector<Send> own_proposals_;
  std::optional<Digest> own_value_;  ///< The value that the second instance has proposed last.
  bool spares_proposal_ = false;     ///< The fault does not apply to the proposal of this step.
  bool swaps_requests_ = false;      ///< The next request overtakes the withheld one.
  bool refuses_variants_ = false;    ///< The protocol has refused a variant, for example because of its batch size.
  bool alters_messages_ = false;
};

}  // namespace conclave
