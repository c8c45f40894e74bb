#include "simulator/engine/network/rule_index.hpp"

#include <algorithm>

namespace conclave {

RuleIndex::RuleIndex(std::span<const std::uint32_t> directions, std::uint32_t agents, const EndsOf& ends_of)
    : rules_(directions.size()) {
  for (const std::uint32_t count : directions) place_rule(count);

  std::vector<std::uint64_t> own(2 * words_.size());
  for (const AgentId id : AgentRange{AgentId{0}, agents}) {
    std::ranges::fill(own, 0);
    for (std::size_t rule = 0; rule < rules_; rule++) {
      if (directions[rule] == 0) continue;
      const Ends ends = ends_of(rule, id);
      const RuleBits& place = bits_[rule];
      own[place.word] |= std::uint64_t{ends.sends} << place.first;
      own[words_.size() + place.word] |= std::uint64_t{ends.receives} << place.first;
    }

    const bool repeats = !rows_.empty() && std::ranges::equal(own, std::span(rows_).last(own.size()));
    if (!repeats) rows_.insert(rows_.end(), own.begin(), own.end());
    first_word_.push_back(rows_.size() - own.size());
  }
}

/// Gives the next rule its bits. One without directions gets a single bit.
void RuleIndex::place_rule(std::uint32_t directions) {
  CONCLAVE_ASSERT(directions <= 32);
  const std::size_t width = std::max<std::size_t>(directions, 1);
  std::size_t first = bits_.empty() ? kWordBits : static_cast<std::size_t>(std::bit_width(bits_.back().all));
  if (first + width > kWordBits) {
    words_.emplace_back();
    first = 0;
  }

  const std::uint64_t all = ((std::uint64_t{1} << width) - 1) << first;
  Word& word = words_.back();
  if (directions == 0) word.universal |= all;
  std::ranges::fill(std::span(word.rule_of_bit).subspan(first, width), static_cast<std::uint32_t>(bits_.size()));
  bits_.push_back({words_.size() - 1, static_cast<int>(first), all});
}

void RuleIndex::find_matches(std::span<const AgentId> senders, AgentId to, std::size_t word, Matches& matches) const {
  const std::uint64_t receives = receiver_row(to)[word];
  if (receives == 0) return;

  // Every sender is written, and stays only if it matches, because a branch could not be predicted.
  std::size_t count = 0;
  std::uint64_t any = 0;
  for (std::size_t i = 0; i < senders.size(); i++) {
    const std::uint64_t bits = sender_row(senders[i])[word] & receives;
    matches.positions[count] = static_cast<std::uint16_t>(i);
    matches.bits[count] = bits;
    count += bits != 0 ? 1 : 0;
    any |= bits;
  }
  matches.count = count;
  matches.any = any;
}

RuleIndex::Positions RuleIndex::Matches::select(std::uint64_t wanted,
                                                std::array<std::uint16_t, kSendersMax>& chosen) const {
  std::size_t found = 0;
  for (std::size_t i = 0; i < count; i++) {
    chosen[found] = positions[i];
    found += (bits[i] & wanted) != 0 ? 1 : 0;
  }
  return Positions(chosen).first(found);
}

}  // namespace conclave
