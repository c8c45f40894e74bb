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
#include <optional>
#include <set>

#include "faults/behaviours/paired_instances.hpp"

namespace conclave {
namespace {

class TwoFaced final : public PairedInstances {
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
      : PairedInstances("two_faced", deployment, options.window()), group_(deployment.group.agents) {
    std::vector<std::pair<std::uint64_t, AgentId>> honest;  // the same at all accomplices
    const Stream plan(deployment.seed, "two_faced parts");
    for (const AgentId id : group_)
      if (!std::ranges::binary_search(members(), id))
        honest.emplace_back(options.drawn ? plan.at(deployment.roster.random_key(id)) : 0, id);
    std::sort(honest.begin(), honest.end());
    const std::size_t half = (honest.size() + 1) / 2;
    const std::size_t first =
        std::min<std::size_t>(options.first_part.value_or(static_cast<std::uint32_t>(half)), honest.size());
    for (std::size_t i = 0; i < first; i++) first_part_.insert(honest[i].second);
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (!send) return TwoInstances::on_effect(view, wanted, out);
    if (!acts(view)) {
      if (stepping() == Instance::first) out.put(wanted);
      return;
    }

    std::vector<AgentId> told = tell_accomplices(*send, out);
    std::erase_if(told, [&](AgentId to) { return !speaks(view, stepping(), to, *send->body); });
    if (!told.empty()) out.multicast(std::move(told), send->body);
  }

 private:
  /// Which face an honest replica sees.
  Instance face_for(AgentId replica) const {
    return first_part_.contains(replica) ? Instance::first : Instance::second;
  }

  bool hears(const View& view, Instance face, const Message& message) override {
    return !acts(view) || face_for(message.from) == face;
  }
  bool speaks(const View& view, Instance face, AgentId to, const Record&) override {
    if (!acts(view) || is_accomplice(to)) return face == Instance::first;
    return !group_.contains(to) || face_for(to) == face;
  }

  void hear_outsider(const View& view, const Input& input, Outbox& out) override {
    const auto& message = std::get<Message>(input);
    if (!acts(view) || group_.contains(message.from)) return TwoInstances::on_input(view, input, out);
    give_first(view, input, out);
    give_in_another_order(view, message, out);
  }

  /// The second face hears of two requests the later one first. One that comes again is not held back again.
  void give_in_another_order(const View& view, const Message& message, Outbox& out) {
    if (!held_) return void(held_.emplace(message.from, message.body));
    const auto [from, body] = *std::exchange(held_, std::nullopt);
    if (from != message.from) give_second(view, message, out);
    give_second(view, Message{from, body}, out);
    if (from == message.from) give_second(view, message, out);
  }

  const AgentRange group_;
  std::set<AgentId> first_part_;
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
