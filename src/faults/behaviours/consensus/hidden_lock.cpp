// Hidden lock: the liars see to it that one honest replica, the confidant, alone sees a quorum. It is then bound to a
// value (PBFT: prepared, Tendermint: locked, HotStuff: locked) which nobody else knows of, and whoever leads next will
// propose another. Protocols must neither let the others decide against the one that is bound, nor wait for it for
// ever.
//
// The liars give their votes, and as leaders the certificates in their proposals, to the confidant only. They need the
// help of a bad network: n - f honest replicas that hear each other are a quorum without them.

#include "faults/behaviours/consensus/attacked_roles.hpp"
#include "faults/behaviours/consensus/selective.hpp"

namespace conclave {
namespace {

class HiddenLock final : public Selective {
 public:
  struct Options : WindowOptions {
    std::string confidant;
    std::vector<MessageRole> roles{MessageRole::vote, MessageRole::new_view};
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .require("confidant", &Options::confidant, "the only replica that sees the quorum, such as `replica[2]`")
              .add("roles", &Options::roles, "roles of the messages that only the confidant receives");
      return table;
    }
  };
  HiddenLock(const Options& options, const Deployment& deployment)
      : Selective("hidden_lock", deployment, options.window()),
        confidant_(deployment.roster.agent_called(options.confidant).value_or(kNobody)),
        roles_(options.roles) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    named_agents({options.confidant}, deployment.roster, &diagnostics, written.find("confidant"));
  }

 protected:
  bool withholds(const View&, const Record& message, AgentId receiver) override {
    const MessageRole role = message.meaning().role;
    return receiver != confidant_ && std::find(roles_.begin(), roles_.end(), role) != roles_.end();
  }

 private:
  const AgentId confidant_;
  const std::vector<MessageRole> roles_;
};

const bool registered =
    BehaviourCatalog::add<HiddenLock>(
        {.name = "hidden_lock",
         .family = "consensus",
         .summary = "lets only one replica see a quorum",
         .about = "Votes and new-view messages go only to the confidant, so on a slow or faulty network only that "
                  "replica locks "
                  "a value. This attacks the liveness of protocols that do not collect locks, and the safety of "
                  "protocols that "
                  "release a lock too easily. Add `proposal` to `roles` if proposals carry the certificates.",
         .example = "- { behaviour: hidden_lock, agents: \"replica[3]\", confidant: \"replica[1]\", until: 2s }",
         .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}}) &&
    declare_attacked_role("hidden_lock", kAttackedReplica);

}  // namespace
}  // namespace conclave
