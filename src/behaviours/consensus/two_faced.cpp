// Two-faced: an equivocating primary and a backup that votes for both, in any protocol. Behind one name and one key run
// two honest instances, the faces. Each honest replica of the group sees one face only; the clients' requests reach the
// second face in another order, so as primary the faces propose different values for a slot, both of them sound.
//
//                    ┌── face 1 ──► honest replicas of the first part
//   clients ──► name ┤      ▲ wrapped: "this is from my face 1"
//                    │      ▼
//                    │   faces of the accomplices: all Byzantine members of the group
//                    │      ▲
//                    │      ▼
//                    └── face 2 ──► the others
//
// Accomplices talk face to face: a message between them is wrapped and says which face it is from. So each part of the
// honest replicas sees a group in which all liars agree with it. With f liars of 3f + 1 the parts are f + 1 and f, the
// votes of the other part are missing, and at most one part can decide. With f + 1 liars, f honest and all liars are a
// quorum: both parts decide, each something else.
//
// The faces differ only where two requests are under way at once: have two clients.

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "behaviours/collusion.hpp"
#include "core/behaviour.hpp"
#include "core/faults/fault_events.hpp"

namespace conclave {
namespace {

class TwoFaced final : public Behaviour {
 public:
  struct Options {
    std::optional<std::uint32_t> first_part;
    bool drawn = false;
    std::optional<Duration> from;
    std::optional<Duration> until;
    TimeWindow window() const { return {Time(from.value_or(Duration{})), until ? Time(*until) : kNever}; }
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .add("first_part", &Options::first_part,
                   "number of honest replicas that see the first instance; by default half, rounded up")
              .add("drawn", &Options::drawn, "choose those replicas at random instead of by rank");
      return table;
    }
  };

  TwoFaced(const Options& options, const Deployment& deployment)
      : Behaviour("two_faced", deployment, options.window()),
        group_(deployment.group.agents),
        roster_(deployment.roster) {
    std::vector<std::pair<std::uint64_t, AgentId>> honest;  // the same at all accomplices
    const Stream plan(deployment.seed, "two_faced parts");
    for (const AgentId id : group_)
      if (!is_two_faced(id)) honest.emplace_back(options.drawn ? plan.at(index(id)) : 0, id);
    std::sort(honest.begin(), honest.end());
    const std::size_t half = (honest.size() + 1) / 2;
    const std::size_t first =
        std::min<std::size_t>(options.first_part.value_or(static_cast<std::uint32_t>(half)), honest.size());
    for (std::size_t i = 0; i < first; i++) first_part_.insert(honest[i].second);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (!second_) {
      second_ = another_inner();
      inject(out, std::string(kTwinStarted));
    }
    if (const auto* message = std::get_if<Message>(&input)) return hear(view, *message, out);
    if (const auto* fired = std::get_if<TimerFired>(&input)) {
      const bool of_second = (fired->key.layer & kSecondTwin) != 0;
      TimerKey key = fired->key;
      key.layer &= ~kSecondTwin;
      return give(of_second ? 1 : 0, view, TimerFired{key}, out);
    }
    give(0, view, input, out);
    if (!view.disk || !std::holds_alternative<WorkFinished>(input)) give(1, view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* timer = std::get_if<SetTimer>(&wanted)) {
      SetTimer own = *timer;
      own.key = own_key(timer->key);
      return out.put(own);
    }
    if (const auto* timer = std::get_if<CancelTimer>(&wanted)) return out.cancel_timer(own_key(timer->key));
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message) return out.put(wanted);
    if (!acts(view)) return acting_ == 0 ? out.put(wanted) : void();
    std::vector<AgentId> told, accomplices;
    each_receiver(view, wanted, [&](AgentId to) {
      if (is_accomplice(view, to)) {
        accomplices.push_back(to);
      } else if (!group_.contains(to) || face_for(to) == acting_) {
        told.push_back(to);
      }
    });
    if (!accomplices.empty()) {
      Collusion wrapped;
      wrapped.face = static_cast<std::uint8_t>(acting_);
      wrapped.body = message->body;
      out.multicast(std::move(accomplices), share(std::move(wrapped)));
    }
    if (!told.empty()) out.multicast(std::move(told), message->body);
  }

 private:
  bool is_two_faced(AgentId id) const {
    return !roster_.truthful(id) &&
           std::ranges::count(roster_.planned_faults(id), "two_faced", &PlannedFault::behaviour) > 0;
  }
  bool is_accomplice(const View& view, AgentId other) const {
    return other != view.self && group_.contains(other) && is_two_faced(other);
  }
  /// Which face an honest replica sees.
  std::size_t face_for(AgentId replica) const { return first_part_.contains(replica) ? 0 : 1; }

  void hear(const View& view, const Message& message, Outbox& out) {
    if (const auto* wrapped = message.body->as<Collusion>()) {
      if (is_accomplice(view, message.from) && wrapped->face < 2 && wrapped->body)
        give(wrapped->face, view, Message{message.from, wrapped->body}, out);
    } else if (acts(view) && !group_.contains(message.from)) {
      give(0, view, message, out);
      give_in_another_order(view, message, out);
    } else if (!acts(view) || is_accomplice(view, message.from)) {  // an accomplice outside its window
      give(0, view, message, out);
      give(1, view, message, out);
    } else {
      give(face_for(message.from), view, message, out);
    }
  }

  /// The second face hears of two requests the later one first. One that comes again is not held back again.
  void give_in_another_order(const View& view, const Message& message, Outbox& out) {
    if (!held_) return void(held_.emplace(message.from, message.body));
    const auto [from, body] = *std::exchange(held_, std::nullopt);
    if (from != message.from) give(1, view, message, out);
    give(1, view, Message{from, body}, out);
    if (from == message.from) give(1, view, message, out);
  }

  void give(std::size_t face, const View& view, const Input& input, Outbox& out) {
    acting_ = face;
    View without_disk = view;  // a disk outside this layer belongs to the first face
    without_disk.disk = nullptr;
    face == 0 ? forward(view, input, out) : forward(*second_, without_disk, input, out);
  }

  TimerKey own_key(TimerKey key) const {
    if (acting_ == 1) key.layer |= kSecondTwin;
    return key;
  }

  const AgentRange group_;
  const Roster& roster_;
  std::set<AgentId> first_part_;
  std::unique_ptr<Protocol> second_;
  std::size_t acting_ = 0;
  std::optional<std::pair<AgentId, RecordPtr>> held_;  ///< a request that the second face does not know yet
};

const bool registered = BehaviourCatalog::add<TwoFaced>(
    {.name = "two_faced",
     .family = "consensus",
     .summary = "proposes and votes as two instances, each seen by some replicas (Byzantine)",
     .about =
         "Two honest instances share one identity and receive the clients' requests in different orders. The result is "
         "an equivocating primary or a backup that votes twice. All such replicas collude, instance by instance. Of 3f "
         "+ 1 replicas, f can stall a view and f + 1 can violate agreement. Use at least two clients. Outside `from` "
         "and `until`, both instances receive everything and only the first one sends.",
     .example = "- { behaviour: two_faced, agents: \"replica[0..1]\", first_part: 2 }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
