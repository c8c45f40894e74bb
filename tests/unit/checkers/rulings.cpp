// Each case stands for one row of the table in rule_on(), in the table's order.
#include <doctest/doctest.h>

#include <chrono>

#include "observers/ledgers/cancellations.hpp"
#include "simulator/run/judge/case_counts.hpp"
#include "simulator/run/judge/shown_check.hpp"

namespace conclave::ruling_test {

using enum CheckFinding;
using std::chrono::seconds;

namespace {

Verdict held() {
  return {.detail = "3 slots", .judged = 3};
}

Verdict violated() {
  return {.holds = false, .detail = "a fork", .judged = 3, .subject = {.agents = {AgentId{1}}}};
}

Verdict empty() {
  return {.detail = "no slots", .judged = 0};
}

Verdict with_counts(const CaseCounts& cases) {
  return {.detail = "some requests", .judged = 4, .cases = cases};
}

CheckFacts stopped() {
  return {.unserved = UnservedWork{.since = Time(seconds(2))}};
}

CheckFacts shortened() {
  return {.shortened = ShortenedViolation{{seconds(2), seconds(5)}, Time(seconds(10))}};
}

CheckFacts left_open(bool is_accepted = false) {
  return {.open = OpenWork{.kind = "requests", .open = 7, .offered = 10, .is_accepted = is_accepted}};
}

CheckFacts idle() {
  return {.missing_work = MissingWork{.is_run_idle = true}};
}

bool fails_as(const Ruling& ruling, CheckFinding finding) {
  return !ruling.passes() && ruling.finding() == finding && ruling.acceptance() == Acceptance::none;
}

bool passes_as(const Ruling& ruling, CheckFinding finding, Acceptance acceptance = Acceptance::none) {
  return ruling.passes() && ruling.finding() == finding && ruling.acceptance() == acceptance;
}

constexpr CheckTerms kExpected{.may_be_untested = true};
constexpr CheckTerms kRequired{.is_promised = true, .needs_evidence = true};
constexpr CheckTerms kPromised{.is_promised = true};
constexpr CheckTerms kPromisedLiveness{.is_promised = true, .property = PropertyKind::liveness};
constexpr CheckTerms kWithoutFamily{.has_family = false, .has_subject = false};

}  // namespace

TEST_CASE("ruling: only a search takes an undecided history for no violation, and only of safety") {
  const Verdict undecided{.holds = false, .kind = std::string(kUndecidedHistory)};
  const CheckTerms safety{.property = PropertyKind::safety};
  const Ruling in_search = rule_on(undecided, safety, {.is_in_search = true});
  CHECK(fails_as(in_search, inconclusive));
  CHECK(in_search.is_untested_in_search());

  CHECK(fails_as(rule_on(undecided, safety, {}), counterexample));
  CHECK(fails_as(rule_on(undecided, {.property = PropertyKind::liveness}, {.is_in_search = true}), counterexample));
  CHECK(fails_as(rule_on(violated(), safety, {.is_in_search = true}), counterexample));
}

TEST_CASE("ruling: a shortened bound passes if the check may be untested") {
  CHECK(passes_as(rule_on(violated(), kExpected, shortened()), bound_shortened, Acceptance::expected));
}

TEST_CASE("ruling: a shortened bound otherwise fails as untested") {
  const Ruling ruling = rule_on(violated(), kPromised, shortened());
  CHECK(fails_as(ruling, bound_shortened));
  CHECK(ruling.state() == CheckState::vacuous);
  CHECK(fails_as(rule_on(violated(), kRequired, shortened()), bound_shortened));
}

TEST_CASE("ruling: no term and no other fact excuses a counterexample") {
  for (const CheckTerms& terms : {CheckTerms(), kExpected, kPromised, kWithoutFamily})
    for (const CheckFacts& facts :
         {CheckFacts(), stopped(), left_open(true), idle(), CheckFacts{.is_interrupted = true}})
      CHECK(rule_on(violated(), terms, facts).state() == CheckState::violated);

  Verdict uncounted = violated();
  uncounted.judged = 0;
  CHECK(fails_as(rule_on(uncounted, kExpected, {}), counterexample));
}

TEST_CASE("ruling: nothing passes in an idle run, unless the check may be untested") {
  CHECK(passes_as(rule_on(held(), kExpected, idle()), nothing, Acceptance::expected));
  for (const Verdict& verdict : {held(), empty(), Verdict(), Verdict{.judged = 0, .holds_without_cases = true}})
    CHECK(fails_as(rule_on(verdict, kPromised, idle()), nothing));
  CHECK(passes_as(rule_on(held(), kPromised, {.missing_work = MissingWork()}), sufficient));
}

TEST_CASE("ruling: open work passes if it is served at a capacity") {
  const CheckFacts saturated{.open = OpenWork{.is_overloaded = true, .is_served_at_capacity = true}};
  CHECK(passes_as(rule_on(held(), kRequired, saturated), sufficient));
  CHECK(fails_as(rule_on(held(), kRequired, {.open = OpenWork{.is_overloaded = true}}), work_open));
}

TEST_CASE("ruling: other open work fails a check that has held so far, unless the scenario accepts it") {
  CHECK(fails_as(rule_on(held(), kPromised, left_open()), work_open));
  CHECK(fails_as(rule_on(held(), kRequired, left_open()), work_open));
  CHECK(passes_as(rule_on(held(), kExpected, left_open()), work_open, Acceptance::expected));
  CHECK(passes_as(rule_on(held(), kPromised, left_open(true)), sufficient));
}

TEST_CASE("ruling: a case that held is sufficient, and so is a checker that needs or counts none") {
  CHECK(passes_as(rule_on(held(), {}, {}), sufficient));
  CHECK(passes_as(rule_on({.judged = 0, .holds_without_cases = true}, {}, {}), sufficient));
  CHECK(passes_as(rule_on(Verdict(), {}, {}), sufficient));
}

TEST_CASE("ruling: a promise of liveness fails if it saw only unserved work") {
  Verdict unserved = with_counts({.undecided = 4});
  CHECK(fails_as(rule_on(unserved, kPromisedLiveness, {}), inconclusive));
  CHECK(rule_on(unserved, kPromised, {}).passes());

  CheckTerms of_faults = kPromisedLiveness;
  of_faults.examines_faults = true;
  CHECK(rule_on(unserved, of_faults, {}).passes());

  unserved.values.emplace_back(kAllCancelled, 4);
  CHECK(passes_as(rule_on(unserved, kPromisedLiveness, {}), all_cancelled, Acceptance::only_promised));
}

TEST_CASE("ruling: a promise without a case fails if no check is a reason for the run's verdict") {
  CHECK(fails_as(rule_on(empty(), kPromised, {.is_run_untested = true}), nothing));

  CHECK_FALSE(is_reason_for_verdict(empty(), kPromised, {}));
  CHECK_FALSE(is_reason_for_verdict({.judged = 0, .holds_without_cases = true}, {}, {}));
  CHECK(is_reason_for_verdict(empty(), kPromised, {.has_holding_instance = true}));
  CHECK(is_reason_for_verdict(empty(), kExpected, {}));
  CHECK(is_reason_for_verdict(held(), kPromised, {}));
  CHECK(is_reason_for_verdict(violated(), kPromised, {}));
}

TEST_CASE("ruling: any other promise needs no case, unless the service has stopped") {
  const Ruling ruling = rule_on(empty(), kPromised, {});
  CHECK(passes_as(ruling, nothing, Acceptance::only_promised));
  CHECK(ruling.stored_state() == CheckState::vacuous);
  CHECK(fails_as(rule_on(held(), kPromised, stopped()), service_stopped));
}

TEST_CASE("ruling: a check that may be untested passes, if its family is present") {
  CHECK(passes_as(rule_on({.holds = false, .judged = 0}, kExpected, {}), nothing, Acceptance::expected));
  CHECK(passes_as(rule_on(held(), kExpected, stopped()), service_stopped, Acceptance::expected));
  CHECK(rule_on(held(), kExpected, stopped()).stored_state() == CheckState::vacuous);

  const Verdict excused = with_counts({.excused = 4});
  CHECK(passes_as(rule_on(excused, kExpected, {}), inconclusive, Acceptance::expected));
  CHECK(fails_as(rule_on(excused, {.may_be_untested = true, .has_family = false}, {}), inconclusive));
}

TEST_CASE("ruling: a check of an absent family passes with a warning, unless it insists on a case") {
  CHECK(passes_as(rule_on(empty(), kWithoutFamily, {}), nothing, Acceptance::family_absent));
  CHECK(passes_as(rule_on({.holds_without_cases = true}, kWithoutFamily, {}), nothing, Acceptance::family_absent));
  CHECK(rule_on(empty(), kWithoutFamily, {}).is_untested_in_search());
  CHECK(fails_as(rule_on({.holds = false, .judged = 0}, kWithoutFamily, {}), nothing));
}

TEST_CASE("ruling: a check that is expected to pass needs evidence, unless it holds without a case") {
  CHECK(fails_as(rule_on(empty(), kRequired, {}), nothing));
  CHECK(fails_as(rule_on(held(), kRequired, stopped()), service_stopped));
  CHECK(fails_as(rule_on(empty(), {.needs_evidence = true, .has_family = false}, {}), nothing));
  CHECK(passes_as(rule_on({.judged = 0, .holds_without_cases = true}, kRequired, {}), sufficient));
}

TEST_CASE("ruling: everything else fails as untested") {
  CHECK(fails_as(rule_on(empty(), {}, {}), nothing));
  CHECK(fails_as(rule_on(with_counts({.excused = 4}), {}, {}), inconclusive));

  // The checker can see the stop itself. After an interrupt, waiting work shows nothing.
  const Verdict waiting = with_counts({.held = 3, .undecided = 1, .unserved_since = Time(seconds(2))});
  CHECK(fails_as(rule_on(waiting, {}, {}), service_stopped));
  CHECK(passes_as(rule_on(waiting, {}, {.is_interrupted = true}), sufficient));
}

TEST_CASE("ruling: a later fact gives a new ruling and new words, and leaves the reported verdict alone") {
  const CheckResult before("progress", with_counts({.held = 3, .undecided = 7}), kPromisedLiveness);
  const CheckResult after = before.with(left_open());
  CHECK(before.passes());
  CHECK_FALSE(after.passes());

  CHECK(after.reported().holds);
  CHECK(after.reported().detail == "some requests");
  CHECK(describe(after).detail == "7 of 10 requests were still open at the end");
  CHECK(describe(after).judged == 0);
}

}  // namespace conclave::ruling_test
