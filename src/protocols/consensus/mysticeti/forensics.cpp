// Finds the culprits in the transcripts of honest validators after Mysticeti has decided a slot in two ways.
//
// The two decisions rest on two quorums of one round that contradict each other: of votes, or of certificates and of an
// anchor's parents. Each validator in both has signed two blocks for that round.

#include "words/consensus/forensics.hpp"

#include <map>
#include <memory>
#include <vector>

#include "protocols/consensus/mysticeti/messages.hpp"
#include "protocols/consensus/mysticeti/schedule.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {
namespace {

class MysticetiInvestigation final : public Investigation {
 public:
  MysticetiInvestigation(Court& judge, AgentRange validators)
      : Investigation(judge, validators), schedule_(schedule_of(judge, judge.roster().group_of(validators.first))) {}

  void read(const RecordPtr& message) override {
    if (message->as<MysticetiBlock>()) note(std::static_pointer_cast<const MysticetiBlock>(message));
    if (const auto* answer = message->as<MysticetiBlocks>())
      for (const MysticetiBlockPtr& block : answer->blocks) note(block);
    if (const auto* answer = message->as<MysticetiHeaders>()) {
      for (const MysticetiHeader& header : answer->headers) note(header.block());
      if (answer->body) read(answer->body);
    }
  }

  void settle(std::uint64_t slot, const Digest&) override { statements_.forget_up_to(slot); }

  std::vector<Accused> accusations() override {
    std::map<AgentId, Accused> accused;
    statements_.accuse(accused);
    return in_order(accused);
  }

 private:
  static MysticetiSchedule schedule_of(const Court& judge, const Group& group) {
    MysticetiOptions options;
    options.leaders_per_round = configured_option<std::uint32_t>(judge.estimate(), group, "leaders_per_round");
    return {options, Stake(group)};
  }

  /// A block matters until the last slot of its round is settled.
  void note(const MysticetiBlockPtr& block) {
    if (!block || block->author >= replicas().count || !court().binds(*block, replicas()[block->author])) return;
    Pledge pledge = block->pledge();
    pledge.sequence = schedule_.last_slot(block->round);
    statements_.note(replicas()[block->author], pledge, block);
  }

  const MysticetiSchedule schedule_;
  Statements statements_;
};

const bool registered =
    declare_forensics("mysticeti", [](Court& court, AgentRange replicas) -> std::unique_ptr<Investigation> {
      return std::make_unique<MysticetiInvestigation>(court, replicas);
    });

}  // namespace
}  // namespace conclave
