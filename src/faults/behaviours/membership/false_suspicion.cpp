// A member that accuses live members. It otherwise follows SWIM, so it is never suspected itself. It reads the updates
// that it receives, so that each accusation names the victim's latest incarnation.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/behaviour.hpp"
#include "faults/behaviours/named_agents.hpp"
#include "words/membership/swim_options.hpp"

namespace conclave {
namespace {

enum class FalseClaim : std::uint8_t { suspect, dead };

}  // namespace

template <>
struct Choices<FalseClaim> {
  static constexpr std::pair<FalseClaim, std::string_view> kNames[] = {{FalseClaim::suspect, "suspect"},
                                                                       {FalseClaim::dead, "dead"}};
};

namespace {

class FalseSuspicion final : public Behaviour {
 public:
  struct Options : WindowOptions {
    std::vector<std::string> victims;
    Duration every = std::chrono::seconds(5);
    FalseClaim claim = FalseClaim::suspect;
    std::uint32_t accusers = 1;
    std::uint32_t fanout = 3;
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .add("victims", &Options::victims, "members of which it accuses one each time; any other if not given")
              .add("every", &Options::every, "time between two accusations", {.least = std::chrono::microseconds(1)})
              .add("claim", &Options::claim, "the state that it reports")
              .add("accusers", &Options::accusers, "names under which it suspects; more than 1 forges confirmations",
                   {.least = 1, .most = 16})
              .add("fanout", &Options::fanout, "random members that receive each accusation", {.least = 1});
      return table;
    }
  };
  FalseSuspicion(const Options& options, const Deployment& deployment)
      : Behaviour("false_suspicion", deployment, options.window()),
        options_(options),
        victims_(named_agents(options.victims, deployment.roster)),
        entry_size_(swim_options_of(deployment.estimate, deployment.group).value_or(SwimOptions{}).entry_size) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    if (options.victims.empty()) return;
    const Value* victims = written.find("victims");
    for (const AgentId victim : named_agents(options.victims, deployment.roster, &diagnostics, victims))
      if (!deployment.group.agents.contains(victim))
        diagnostics.error(victims->at, fmt::format("`{}` is of another group", deployment.roster.name(victim)),
                          fmt::format("expected members of `{}`", deployment.group.name));
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const bool begins = std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input);
    if (begins) out.set_timer(timer(0), std::max(window().from - view.now, Duration::zero()));

    if (const auto* message = std::get_if<Message>(&input))
      if (const MemberUpdates* updates = swim_updates(*message->body))
        for (const MemberUpdate& update : updates->entries)
          incarnations_[update.member] = std::max(incarnations_[update.member], update.incarnation);
    forward(view, input, out);
  }

  void on_timer(const View& view, TimerKey, Outbox& out) override {
    if (view.now >= window().until || view.peers.count < 3) return;
    out.set_timer(timer(0), options_.every);
    const AgentId victim = victims_.empty() ? draw_other(view) : victims_[draws().below(victims_.size())];
    if (!acts(view) || victim == view.self) return;

    const MemberState state = options_.claim == FalseClaim::dead ? MemberState::dead : MemberState::suspect;
    std::vector<MemberUpdate> claims{{victim, incarnations_[victim], state, view.self}};
    for (const AgentId forged : bystanders(view, victim, options_.accusers - 1))
      claims.push_back({victim, incarnations_[victim], state, forged});

    const std::size_t count = claims.size();
    out.multicast(bystanders(view, victim, options_.fanout),
                  share(SwimGossip{.updates = MemberUpdates::padded(std::move(claims), count, entry_size_.bytes)}));
    inject(out, "accused a member falsely", SwimGossip::kName, victim);
  }

 private:
  /// Up to `count` random members other than this one and the victim, in ascending order.
  std::vector<AgentId> bystanders(const View& view, AgentId victim, std::uint32_t count) {
    std::vector<AgentId> chosen;
    while (chosen.size() < std::min(count, view.peers.count - 2)) {
      const AgentId member = draw_other(view);
      const auto place = std::ranges::lower_bound(chosen, member);
      if (member != victim && (place == chosen.end() || *place != member)) chosen.insert(place, member);
    }
    return chosen;
  }

  const Options options_;
  const std::vector<AgentId> victims_;
  const ByteCount entry_size_;
  std::map<AgentId, std::uint32_t> incarnations_;
};

const bool registered = BehaviourCatalog::add<FalseSuspicion>(
    {.name = "false_suspicion",
     .family = "membership",
     .summary = "reports live members as suspect or dead",
     .about = "At regular times the member gossips that another member is suspect, or with `claim: dead` that it is "
              "dead. SWIM does not authenticate updates, so honest members spread the claim until the victim refutes "
              "it. With `accusers` the member also forges the confirmations that shorten Lifeguard's timeout. It "
              "needs a group of at least 3.",
     .example = "- { behaviour: false_suspicion, agents: \"member[3]\", victims: [\"member[0]\"], every: 2s }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
