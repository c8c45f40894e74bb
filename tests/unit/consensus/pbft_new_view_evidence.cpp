// A short NEW-VIEW convicts its primary in the same cases as a full one, and never convicts an honest primary.

#include <doctest/doctest.h>

#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/consensus/pbft/certificates.hpp"

namespace conclave {
namespace {

/// Four replicas, of which the second begins view 1.
class NewViewTrial {
 public:
  NewViewTrial() { roster_.add("replica", 4, "pbft"); }

  PbftViewChangePtr change(std::uint32_t rank, std::uint64_t view = 1) const {
    return Crypto(keys_, agent(rank), {}).sign(PbftViewChange{.view = view});
  }

  /// No slot is prepared, so a NEW-VIEW with a proposal is unjustified.
  PbftShortNewViewPtr new_view(const std::vector<PbftViewChangePtr>& changes, bool proposes) const {
    Crypto primary(keys_, agent(1), {});
    PbftShortNewView news{.view = 1};
    for (const PbftViewChangePtr& each : changes) news.view_changes.push_back({each->signature.signer, each->digest()});
    if (proposes) news.proposals.push_back(primary.sign(PbftProposal{.view = 1, .sequence = 1}));
    return primary.sign(std::move(news));
  }

  bool convicts(const PbftShortNewViewPtr& news, std::vector<PbftViewChangePtr> shown) const {
    const RecordPtr evidence = share(PbftNewViewEvidence{.news = news, .view_changes = std::move(shown)});
    return Court(keys_, roster_).proves({.accused = agent(1), .evidence = {evidence}});
  }

 private:
  Roster roster_;
  KeyRing keys_{SignatureScheme::modelled, 1, 4};
};

}  // namespace

TEST_CASE("pbft: a short NEW-VIEW and the view changes that it names convict a Byzantine primary") {
  const NewViewTrial trial;
  const std::vector<PbftViewChangePtr> sound{trial.change(0), trial.change(1), trial.change(2)};
  CHECK(trial.convicts(trial.new_view(sound, true), sound));

  const PbftViewChangePtr of_other_view = trial.change(2, 5);
  CHECK(trial.convicts(trial.new_view({sound[0], sound[1], of_other_view}, false), {of_other_view}));
}

TEST_CASE("pbft: no choice of view changes convicts the primary of a justified NEW-VIEW") {
  const NewViewTrial trial;
  const std::vector<PbftViewChangePtr> sound{trial.change(0), trial.change(1), trial.change(2)};
  const PbftShortNewViewPtr justified = trial.new_view(sound, false);
  CHECK_FALSE(trial.convicts(justified, sound));
  CHECK_FALSE(trial.convicts(justified, {trial.change(2, 5)}));

  // The view change that is left out could be the one that justifies the proposal.
  const PbftShortNewViewPtr proposing = trial.new_view(sound, true);
  CHECK_FALSE(trial.convicts(proposing, {sound[0], sound[1]}));
  CHECK_FALSE(trial.convicts(proposing, {sound[0], sound[1], sound[1]}));
}

}  // namespace conclave
