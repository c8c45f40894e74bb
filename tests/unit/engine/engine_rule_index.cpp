// The index finds the rules that a loop over all rules would find, in the same order.

#include <doctest/doctest.h>

#include <utility>
#include <vector>

#include "core/random.hpp"
#include "simulator/engine/network/rule_index.hpp"

namespace conclave {
namespace {

constexpr std::uint32_t kIndexedAgents = 24;

/// Random rules with up to 32 directions, which take several words. Pairs of neighbours have equal ends.
struct RandomRules {
  explicit RandomRules(std::uint64_t seed) : draws(seed, "rules") {
    for (std::uint64_t rule = 0; rule < 40; rule++)
      directions.push_back(static_cast<std::uint32_t>(rule % 9 == 8 ? 32 : draws.at(rule) % 4));
  }

  RuleIndex::Ends ends(std::size_t rule, AgentId id) const {
    const Stream own = draws.child(rule).child(index(id) / 2);
    const std::uint64_t used = (std::uint64_t{1} << directions[rule]) - 1;
    return {static_cast<std::uint32_t>(own.at(0) & own.at(1) & used), static_cast<std::uint32_t>(own.at(2) & used)};
  }
  bool covers(std::size_t rule, AgentId from, AgentId to) const {
    return directions[rule] == 0 || (ends(rule, from).sends & ends(rule, to).receives) != 0;
  }
  RuleIndex indexed() const {
    return {directions, kIndexedAgents, [this](std::size_t rule, AgentId id) { return ends(rule, id); }};
  }

  Stream draws;
  std::vector<std::uint32_t> directions;
};

}  // namespace

TEST_CASE("the index of link rules finds those of one link") {
  for (std::uint64_t seed = 0; seed < 10; seed++) {
    const RandomRules rules(seed);
    const RuleIndex indexed = rules.indexed();
    for (std::uint32_t link = 0; link < kIndexedAgents * kIndexedAgents; link++) {
      const AgentId from = agent(link / kIndexedAgents);
      const AgentId to = agent(link % kIndexedAgents);
      std::vector<std::size_t> expected;
      for (std::size_t rule = 0; rule < rules.directions.size(); rule++)
        if (rules.covers(rule, from, to)) expected.push_back(rule);

      std::vector<std::size_t> found;
      indexed.each_rule(from, to, [&](std::size_t rule) { found.push_back(rule); });
      REQUIRE(found == expected);
    }
  }
}

TEST_CASE("the index of link rules finds the senders of each wanted rule") {
  const std::vector senders{agent(7), agent(0), agent(23), agent(7), agent(12)};
  const auto is_wanted = [](std::size_t rule) { return rule % 5 != 0; };
  for (std::uint64_t seed = 0; seed < 48; seed++) {
    const RandomRules rules(seed);
    const AgentId to = agent(static_cast<std::uint32_t>(seed % kIndexedAgents));
    std::vector<std::pair<std::size_t, std::size_t>> expected;
    for (std::size_t rule = 0; rule < rules.directions.size(); rule++)
      for (std::size_t position = 0; position < senders.size(); position++)
        if (is_wanted(rule) && rules.covers(rule, senders[position], to)) expected.emplace_back(rule, position);

    std::vector<std::pair<std::size_t, std::size_t>> found;
    rules.indexed().each_rule(senders, to, is_wanted, [&](std::size_t rule, RuleIndex::Positions positions) {
      for (const std::size_t position : positions) found.emplace_back(rule, position);
    });
    REQUIRE(found == expected);
  }
}

}  // namespace conclave
