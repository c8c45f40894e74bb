// Withhold votes: proposes, answers and listens like anyone, but casts no vote, or votes only before some. Where f of n
// do so, the honest are just a quorum, and the slowest of them decides how fast everybody is.

#include <algorithm>

#include "faults/behaviours/consensus/attacked_roles.hpp"
#include "faults/behaviours/consensus/selective.hpp"

namespace conclave {
namespace {

class WithholdVotes final : public Selective {
 public:
  struct Options : WindowOptions {
    std::vector<std::string> except;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add(
          "except", &Options::except, "agents that still receive its votes, such as `replica[2]`");
      return table;
    }
  };
  WithholdVotes(const Options& options, const Deployment& deployment)
      : Selective("withhold_votes", deployment, options.window()),
        except_(named_agents(options.except, deployment.roster)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    named_agents(options.except, deployment.roster, &diagnostics, written.find("except"));
  }

 protected:
  bool withholds(const View&, const Record& message, AgentId receiver) override {
    return message.meaning().role == MessageRole::vote &&
           std::find(except_.begin(), except_.end(), receiver) == except_.end();
  }

 private:
  const std::vector<AgentId> except_;
};

const bool registered =
    BehaviourCatalog::add<WithholdVotes>(
        {.name = "withhold_votes",
         .family = "consensus",
         .summary = "sends its votes to no replica, or only to some",
         .about =
             "Its votes in all phases reach only the agents in `except`, also if they travel inside other messages. "
             "Otherwise it is honest, so a certificate that it makes still counts its own vote. With n >= 3f + 1, f "
             "such "
             "replicas affect neither safety nor liveness, but every quorum then needs the slowest honest replica.",
         .example = "- { behaviour: withhold_votes, agents: \"replica[3]\", except: [\"replica[1]\"] }",
         .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}}) &&
    declare_attacked_role("withhold_votes", kAttackedReplica);

}  // namespace
}  // namespace conclave
