// Which of the proposals for a slot describes it in the results.
#include "observers/outcomes/consensus/slot_attempts.hpp"

#include <doctest/doctest.h>

using namespace conclave;

namespace {

template <class Report>
Report report_of_slot(std::uint64_t view, std::string_view value) {
  Report report;
  report.view = view;
  report.digest = Digest::of(value);
  return report;
}

SlotAttempts two_attempts() {
  SlotAttempts attempts;
  attempts.propose(agent(1), kStartOfRun, report_of_slot<Proposed>(1, "first"));
  attempts.propose(agent(2), kStartOfRun, report_of_slot<Proposed>(2, "second"));
  return attempts;
}

}  // namespace

TEST_CASE("slot attempts: a slot without a proposal has no view") {
  CHECK(SlotAttempts().shown() == nullptr);
  CHECK_FALSE(SlotAttempts().view());
}

TEST_CASE("slot attempts: an undecided slot shows its first proposal, with each voter once") {
  SlotAttempts attempts = two_attempts();
  for (const std::uint32_t rank : {0U, 0U, 3U}) attempts.vote(report_of_slot<Voted>(1, "first"), rank, 4);
  attempts.vote(report_of_slot<Voted>(2, "second"), 1, 4);

  CHECK(attempts.view().value() == 1);
  CHECK(attempts.shown()->votes.at("").count() == 2);
}

TEST_CASE("slot attempts: a decided slot shows the proposal of its value, or else that of its view") {
  const auto proposer = [](std::uint64_t view, std::string_view value) {
    SlotAttempts attempts = two_attempts();
    attempts.decide(report_of_slot<Decided>(view, value));
    return index(attempts.shown()->by);
  };
  CHECK(proposer(2, "second") == 2);
  CHECK(proposer(2, "first") == 1);
  CHECK(proposer(2, "unreported") == 2);
}
