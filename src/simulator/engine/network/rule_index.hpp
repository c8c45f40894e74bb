// Finds the link rules that cover a link, so that a long list of faults costs little more than a short one.
//
// Each direction of a rule has a bit. An agent has one row of bits for the directions in which it sends, and one for
// those in which it receives. A rule covers a link if it has a bit in both the sender's and the receiver's row.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <numeric>
#include <span>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

class RuleIndex {
 public:
  /// The maximum number of senders in one call of each_rule().
  static constexpr std::size_t kSendersMax = 256;
  /// Ascending positions in a list of senders.
  using Positions = std::span<const std::uint16_t>;

  /// The directions of one rule in which an agent sends and receives. Bit i stands for direction i.
  struct Ends {
    std::uint32_t sends;
    std::uint32_t receives;
  };
  using EndsOf = std::function<Ends(std::size_t rule, AgentId id)>;

  /// Finds every one of so many rules for every link, and needs no memory.
  explicit RuleIndex(std::size_t rules = 0) : rules_(rules) {}
  /// `directions` has the number of each rule's directions, at most 32. A rule without any is found for every link.
  RuleIndex(std::span<const std::uint32_t> directions, std::uint32_t agents, const EndsOf& ends_of);

  /// The positions of all of so many senders.
  static Positions all_positions(std::size_t senders) { return Positions(kAllPositions).first(senders); }

  /// Calls visit(rule) for each rule of the link, in ascending order.
  template <class Visit>
  [[gnu::always_inline]] void each_rule(AgentId from, AgentId to, const Visit& visit) const {
    if (words_.empty()) {
      for (std::size_t rule = 0; rule < rules_; rule++) visit(rule);
    } else {
      each_indexed_rule(from, to, visit);
    }
  }

  /// Calls visit(rule, positions) for each rule that is_wanted(rule) accepts and that covers a link from one of the
  /// senders, in ascending order. `positions` are those of the senders whose links it covers.
  template <class IsWanted, class Visit>
  void each_rule(std::span<const AgentId> senders, AgentId to, const IsWanted& is_wanted, const Visit& visit) const {
    CONCLAVE_ASSERT(senders.size() <= kSendersMax);
    const Positions all = all_positions(senders.size());
    for (std::size_t rule = 0; words_.empty() && rule < rules_; rule++)
      if (is_wanted(rule)) visit(rule, all);

    for (std::size_t word = 0; word < words_.size(); word++) {
      Matches matches;
      find_matches(senders, to, word, matches);
      each_rule_in(word, matches.any | words_[word].universal, [&](std::size_t rule, std::uint64_t bits) {
        if (!is_wanted(rule)) return;
        std::array<std::uint16_t, kSendersMax> chosen;
        visit(rule, (bits & words_[word].universal) != 0 ? all : matches.select(bits, chosen));
      });
    }
  }

 private:
  static constexpr std::size_t kWordBits = 64;
  static constexpr std::array<std::uint16_t, kSendersMax> kAllPositions = [] {
    std::array<std::uint16_t, kSendersMax> positions{};
    std::iota(positions.begin(), positions.end(), std::uint16_t{0});
    return positions;
  }();

  /// The meaning of one word of a row. All bits of a rule are in one word.
  struct Word {
    std::uint64_t universal = 0;  ///< The bits of the rules without directions, which no row has.
    std::array<std::uint32_t, kWordBits> rule_of_bit{};
  };
  struct RuleBits {
    std::size_t word;
    int first;
    std::uint64_t all;
  };
  /// The senders whose link to one receiver has a bit in one word.
  struct Matches {
    std::size_t count = 0;
    std::uint64_t any = 0;  ///< The union of `bits`.
    std::array<std::uint16_t, kSendersMax> positions;
    std::array<std::uint64_t, kSendersMax> bits;

    /// Returns the positions with one of the wanted bits, which it stores in `chosen`.
    Positions select(std::uint64_t wanted, std::array<std::uint16_t, kSendersMax>& chosen) const;
  };

  const std::uint64_t* sender_row(AgentId id) const { return &rows_[first_word_[index(id)]]; }
  const std::uint64_t* receiver_row(AgentId id) const { return sender_row(id) + words_.size(); }
  void place_rule(std::uint32_t directions);
  void find_matches(std::span<const AgentId> senders, AgentId to, std::size_t word, Matches& matches) const;

  /// Calls visit(rule, all its bits) once for each rule that has one of these bits of the word.
  template <class Visit>
  void each_rule_in(std::size_t word, std::uint64_t bits, const Visit& visit) const {
    while (bits != 0) {
      const std::size_t rule = words_[word].rule_of_bit[static_cast<std::size_t>(std::countr_zero(bits))];
      bits &= ~bits_[rule].all;
      visit(rule, bits_[rule].all);
    }
  }
  template <class Visit>
  [[gnu::noinline]] void each_indexed_rule(AgentId from, AgentId to, const Visit& visit) const {
    const std::uint64_t* const sends = sender_row(from);
    const std::uint64_t* const receives = receiver_row(to);
    for (std::size_t word = 0; word < words_.size(); word++)
      each_rule_in(word, (sends[word] & receives[word]) | words_[word].universal,
                   [&](std::size_t rule, std::uint64_t) { visit(rule); });
  }

  std::size_t rules_;
  std::vector<Word> words_;     ///< It is empty if every rule is found for every link.
  std::vector<RuleBits> bits_;  ///< The index is the rule.
  /// The two rows of each agent, one after the other. Consecutive agents with equal rows share them.
  std::vector<std::uint64_t> rows_;
  std::vector<std::size_t> first_word_;  ///< The position of each agent's rows in `rows_`.
};

}  // namespace conclave
