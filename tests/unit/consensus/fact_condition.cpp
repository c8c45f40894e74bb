#include "protocols/consensus/proposals/fact_condition.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "words/consensus/proposal_list.hpp"

namespace conclave {
namespace {

/// Reads a condition on the fact `load`. Several texts form a list.
FactCondition load_condition(const std::vector<std::string>& texts, Diagnostics& diagnostics) {
  Value list = Value::list();
  for (const std::string& text : texts) list.items.push_back(Value::scalar(text));
  return {Value::Entry{"load", {}, texts.size() == 1 ? list.items.front() : list}, diagnostics};
}

FactCondition load_condition(const std::vector<std::string>& texts) {
  Diagnostics diagnostics;
  FactCondition condition = load_condition(texts, diagnostics);
  REQUIRE(diagnostics.empty());
  return condition;
}

ProposalFact load_fact(std::string_view text) {
  return proposal_fact("load", text);
}

}  // namespace

TEST_CASE("a condition allows the values of its ranges, bounds and texts") {
  const FactCondition range = load_condition({"1..5"});
  CHECK(range.allows(load_fact("1")));
  CHECK(range.allows(load_fact("5")));
  CHECK_FALSE(range.allows(load_fact("0.9")));
  CHECK_FALSE(range.allows(load_fact("5.1")));

  const FactCondition list = load_condition({"light", ">= 10"});
  CHECK(list.allows(load_fact("light")));
  CHECK(list.allows(load_fact("10")));
  CHECK_FALSE(list.allows(load_fact("heavy")));
}

TEST_CASE("a tolerance is relative to the expected value") {
  Value terms = Value::map();
  terms.set("value", Value::scalar("200"));
  terms.set("tolerance", Value::scalar("2%"));
  Diagnostics diagnostics;
  const FactCondition condition({"load", {}, terms}, diagnostics);

  CHECK(condition.allows(load_fact("196.1")));
  CHECK(condition.allows(load_fact("203.9")));
  CHECK_FALSE(condition.allows(load_fact("204.1")));
}

TEST_CASE("a condition converts units of one kind, and only zero needs none") {
  const FactCondition condition = load_condition({"<= 2s"});
  CHECK(condition.allows(load_fact("1500ms")));
  CHECK(condition.allows(load_fact("0")));
  CHECK_FALSE(condition.allows(load_fact("1")));

  CHECK(condition.mismatch(load_fact("1500ms"), true).empty());
  CHECK(condition.mismatch(load_fact("1"), true) == "give both a unit of the same kind");
}

TEST_CASE("a percent sign on one side is a difference, unless a number is zero") {
  CHECK(load_condition({"<= 1"}).differs_in_percent(load_fact("20%")));
  CHECK(load_condition({"<= 1%"}).differs_in_percent(load_fact("0.2")));
  CHECK_FALSE(load_condition({"<= 1%"}).differs_in_percent(load_fact("20%")));
  CHECK_FALSE(load_condition({"<= 1%"}).differs_in_percent(load_fact("0")));
  CHECK_FALSE(load_condition({">= 0"}).differs_in_percent(load_fact("20%")));
}

TEST_CASE("a refusal says what the fact is and must be") {
  const FactCondition condition = load_condition({"1..5"});
  const auto refusal = [&](std::string_view text) {
    const ProposalFact fact = load_fact(text);
    return condition.refusal(&fact);
  };

  CHECK(refusal("3").empty());
  CHECK(refusal("7") == "load is 7, but must be 1..5");
  CHECK(refusal("3 kg") == "load is the text \"3 kg\", but must be 1..5");
  CHECK(condition.refusal(nullptr) == "load is missing, but must be 1..5");
}

TEST_CASE("a condition that allows nothing or every number is an error") {
  for (const std::vector<std::string>& texts :
       std::vector<std::vector<std::string>>{{}, {"5..1"}, {"<= many"}, {">= 1", "<= 5"}}) {
    Diagnostics diagnostics;
    load_condition(texts, diagnostics);
    CHECK(diagnostics.count() == 1);
  }
}

}  // namespace conclave
