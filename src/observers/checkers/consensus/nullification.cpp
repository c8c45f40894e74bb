// Nullification: the two lemmas from which the agreement of Simplex follows.
//
//   - No view has both a finalization and a nullification.
//   - A notarized block skips only nullified views. So it descends from every earlier block whose view has none.
//
// A violation of either is a bug even if the run ends before two replicas disagree.

#include "words/consensus/nullification.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/reporting.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/number_set.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

class NullifiedViews final : public Checker {
 public:
  NullifiedViews(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override { return is_kind_among<ViewsSkipped, Certified>(kind); }

  void observe(const Event& event) override {
    if (violation_ || !roster_.truthful(event.agent)) return;
    if (const auto* skipped = event.record->as<ViewsSkipped>()) {
      views_.parents.try_emplace({skipped->view, skipped->digest}, skipped->parent_view);
    } else if (const auto* certified = event.record->as<Certified>()) {
      if (certified->phase == kNotarizePhase) on_notarized(event, *certified);
      if (certified->phase == kFinalizePhase) on_ended(event, certified->view, true);
      if (certified->phase == kNullifyPhase) on_ended(event, certified->view, false);
    }
  }

  Verdict conclude(const RunEnd&) override {
    const std::uint64_t judged = finalized_ + nullified_;
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return {true, "nothing was judged: no view was finalized or nullified", judged};
    return {true, fmt::format("{} finalized, {} nullified, none both", counted(finalized_, "view"), nullified_),
            judged};
  }

 private:
  struct GroupViews {
    NumberSet finalized, nullified;
    /// The parent view of each block that skips views, until the block is notarized.
    std::map<std::pair<std::uint64_t, Digest>, std::uint64_t> parents;
  };

  /// An honest voter has seen the nullifications before it voted, so their events precede this one.
  void on_notarized(const Event& event, const Certified& certified) {
    const auto parent = views_.parents.extract({certified.view, certified.digest});
    if (!parent) return;
    for (std::uint64_t view = parent.mapped() + 1; view < certified.view; view++)
      if (!views_.nullified.contains(view))
        return fail(event, view,
                    fmt::format("saw a block of view {} notarized that skips view {} without its nullification",
                                certified.view, view));
  }

  void on_ended(const Event& event, std::uint64_t view, bool finalized) {
    NumberSet& views = finalized ? views_.finalized : views_.nullified;
    std::uint64_t& count = finalized ? finalized_ : nullified_;
    count += views.insert(view);

    const NumberSet& opposite_views = finalized ? views_.nullified : views_.finalized;
    if (!opposite_views.contains(view)) return;
    fail(event, view,
         fmt::format("saw a {} of the {} view {}", finalized ? "finalization" : "nullification",
                     finalized ? "nullified" : "finalized", view));
  }

  void fail(const Event& event, std::uint64_t view, const std::string& what) {
    violation_.note(roster_, event, what, {{}, {{"view", view}}, {}});
  }

  const Roster& roster_;
  GroupViews views_;
  std::uint64_t finalized_ = 0, nullified_ = 0;
  Violation violation_;
};

const bool registered =
    add_phrases({{"views_skipped", "skips from view {parent_view} to view {view} with {digest}"}}) &&
    CheckerCatalog::add<NullifiedViews>(
        {.name = "nullification",
         .family = "consensus",
         .summary = "no view is both finalized and nullified, and notarized blocks skip only nullified views",
         .about = "A case is a view that is finalized or nullified.",
         .traits = {.checker = {.property = PropertyKind::safety},
                    .idle_when_silent = true,
                    .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave
