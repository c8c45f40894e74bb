// Twins: two instances of the agent under one name and one key, and every other agent deals with one of them only. Each
// is honest; together they say two things at once. Bano, Sonnino, Chursin, Perelman, Li, Ching and Malkhi, "Twins: BFT
// Systems Made Robust", OPODIS 2021: most Byzantine attacks on consensus are honest code run twice.
//
//   agents of one half ◄──► first instance  ─┐ one name,
//                                            │ one key
//   agents of the other ◄─► second instance ─┘

#include <algorithm>
#include <utility>
#include <vector>

#include "core/faults/rival_instances.hpp"
#include "faults/behaviours/paired_instances.hpp"

namespace conclave {
namespace {

enum class TwinSplit { alternate, halves, drawn };

}  // namespace

template <>
struct Choices<TwinSplit> {
  static constexpr std::pair<TwinSplit, std::string_view> kNames[] = {
      {TwinSplit::alternate, "alternate"}, {TwinSplit::halves, "halves"}, {TwinSplit::drawn, "drawn"}};
};

namespace {

class Twins final : public PairedInstances {
 public:
  struct Options {
    TwinSplit split = TwinSplit::alternate;
    std::optional<Duration> from;
    std::optional<Duration> until;
    TimeWindow window() const { return {Time(from.value_or(Duration{})), until ? Time(*until) : kNever}; }
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add(
          "split", &Options::split,
          "how peers are split between the two instances: alternating, in halves, or at random");
      return table;
    }
  };
  Twins(const Options& options, const Deployment& deployment)
      : PairedInstances("twins", deployment, options.window()),
        split_(options.split),
        halves_(deployment.seed, "twins halves") {}

 private:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || !acts(view) || !has_accomplices()) return TwoInstances::on_effect(view, wanted, out);

    std::vector<AgentId> others = tell_accomplices(*send, out);
    if (others.size() == send->to.count(view.self)) return TwoInstances::on_effect(view, wanted, out);
    if (!others.empty()) TwoInstances::on_effect(view, Send{Recipients::list(std::move(others)), send->body}, out);
  }

  bool hears(const View& view, Instance instance, const Message& message) override {
    return !acts(view) || side(view, message.from) == instance;
  }
  bool speaks(const View& view, Instance instance, AgentId to, const Record&) override {
    return instance == (acts(view) && !is_accomplice(to) ? side(view, to) : Instance::first);
  }

  Instance side(const View& view, AgentId other) const {
    const AgentRange group = view.roster.group_of(other).agents;
    std::uint32_t rank = group.rank(other);
    std::uint32_t count = group.count;

    // Several twins split only the other members of their group.
    if (has_accomplices() && group.contains(view.self)) {
      rank -= static_cast<std::uint32_t>(std::ranges::lower_bound(members(), other) - members().begin());
      count -= static_cast<std::uint32_t>(members().size());
    }

    switch (split_) {
      case TwinSplit::alternate: return rank % 2 == 0 ? Instance::first : Instance::second;
      case TwinSplit::halves: return rank < (count + 1) / 2 ? Instance::first : Instance::second;
      case TwinSplit::drawn: break;
    }
    return halves_.child(view.roster.random_key(other)).at(0) % 2 == 0 ? Instance::first : Instance::second;
  }

  const TwinSplit split_;
  const Stream halves_;  ///< the same for all twins of a run
};

const bool registered = BehaviourCatalog::add<Twins>(
    {.name = "twins",
     .family = "any",
     .summary = "runs two instances with one name and one key, each for half of the other agents",
     .about = "Both instances are honest and run the whole stack, but each exchanges messages with only half of the"
              " agents, so together they propose and vote twice. This gives equivocation with valid content in any "
              "protocol, without protocol-specific code. All twins of a run split the other agents in the same way. "
              "The twins of one group talk to each other instance by instance, so f + 1 of 3f + 1 replicas can "
              "violate agreement. For that, use at least two clients. "
              "Outside `from` and `until`, both instances receive everything and only the first one sends.",
     .example = "- { behaviour: twins, agents: \"replica[0]\", split: halves }",
     .traits = {.idle_when_silent = true}});
const bool kTwinsAreRivals = RivalInstances::declare("twins");

}  // namespace
}  // namespace conclave
