// Phantom winner: an agent of CBBA that relays a huge bid of another agent, which has never made it, and says that it
// heard so just now. The others believe that those tasks are taken. Nothing in CBBA is signed but by its sender, so
// nobody can tell.

#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "words/auction/bundle_stream.hpp"

namespace conclave {
namespace {

class PhantomWinner final : public Behaviour {
 public:
  struct Options : MessageOptions {
    std::string winner;
    std::uint32_t tasks = 1;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .require("winner", &Options::winner, "the agent that the bids are attributed to, such as `robot[0]`")
              .add("tasks", &Options::tasks, "number of affected tasks, from the first", {.least = 1});
      return table;
    }
  };
  PhantomWinner(const Options& options, const Deployment& deployment)
      : Behaviour("phantom_winner", deployment, options),
        winner_(deployment.roster.agent_called(options.winner).value_or(kNobody)),
        tasks_(options.tasks) {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    if (!deployment.roster.agent_called(options.winner))
      diagnostics.error(written.at, "no agent is called `" + options.winner + "`",
                        "expected a name such as `robot[0]`");
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    sent_in<BundleBoard>(wanted) ? forge<BundleBoard>(view, wanted, out) : forge<BundleTable>(view, wanted, out);
  }

 private:
  template <class Table>
  void forge(const View& view, const Effect& wanted, Outbox& out) {
    const auto table = sent_in<Table>(wanted);
    if (!table || !view.peers.contains(winner_) || !strikes(view, *table)) return out.put(wanted);
    Table changed = *table;
    for (std::size_t task = 0; task < changed.bids.size() && task < tasks_; task++) {
      changed.bids[task] = kMillionthsMax;
      changed.winners[task] = winner_;
    }
    if (view.peers.rank(winner_) < changed.heard.size()) changed.heard[view.peers.rank(winner_)] = view.now;
    inject(out, "made up a winner", Table::kName);
    out.put(with_body(wanted, share(std::move(changed))));
  }

  const AgentId winner_;
  const std::uint32_t tasks_;
};

const bool registered =
    BehaviourCatalog::add<PhantomWinner>(
        {.name = "phantom_winner",
         .family = "auction",
         .summary = "in CBBA, relays a huge bid that another agent never made",
         .about =
             "Its tables state that `winner` has the highest bid for the first `tasks` tasks. Agents that hear "
             "`winner` directly correct that, so in a complete graph the tasks are usually done. In a sparse graph, "
             "such as `neighbours: ring`, the agents may disagree or leave a task undone.",
         .example = "- { behaviour: phantom_winner, agents: \"bidder[3]\", winner: \"bidder[0]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("phantom_winner", kAttackedCbbaAgent);

}  // namespace
}  // namespace conclave
