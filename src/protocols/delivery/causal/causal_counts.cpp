#include "protocols/delivery/causal/causal_counts.hpp"

#include <algorithm>

#include "core/random.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kEverything = ~std::uint64_t{0};

bool before(const CausalCount& a, const CausalCount& b) {
  return a.stream() < b.stream();
}
bool precedes(const CausalCount& count, const CausalStream& stream) {
  return count.stream() < stream;
}

/// A shape is the sum of these parts, so adding a stream takes one step.
std::uint64_t part_of_shape(const CausalStream& stream) {
  const auto [to, receivers, from] = stream;
  return mix(mix(std::uint64_t{index(to)} << 32 | receivers) + index(from));
}

}  // namespace

std::uint64_t count_of(const CausalCounts& counts, const CausalStream& stream) {
  const auto at = std::lower_bound(counts.begin(), counts.end(), stream, precedes);
  return at != counts.end() && at->stream() == stream ? at->count : 0;
}

std::uint64_t shape_of(const CausalCounts& counts) {
  std::uint64_t shape = 1;
  for (std::size_t i = 0; i < counts.size(); i++) {
    if (i > 0 && !before(counts[i - 1], counts[i])) return 0;
    shape += part_of_shape(counts[i].stream());
  }
  return shape;
}

std::uint64_t CausalKnowledge::had(const CausalStream& stream) const {
  const std::size_t at = find(stream);
  return at < sent_.size() ? had_[at] : had_outside(stream);
}

/// Returns what had() returns, for a stream that is not in `sent_`.
std::uint64_t CausalKnowledge::had_outside(const CausalStream& stream) const {
  const auto [to, receivers, from] = stream;
  const auto known = receivers == 1 ? uncounted_.find(from) : uncounted_.end();
  return std::max(life(from), known == uncounted_.end() ? 0 : known->second);
}

/// Returns the stream's position in `sent_`, or `sent_.size()` if it is unknown.
std::size_t CausalKnowledge::find(const CausalStream& stream) const {
  const auto at = std::lower_bound(sent_.begin(), sent_.end(), stream, precedes);
  return at != sent_.end() && at->stream() == stream ? static_cast<std::size_t>(at - sent_.begin()) : sent_.size();
}

/// Returns the stream's position in `sent_`, and inserts it if it is unknown.
std::size_t CausalKnowledge::place(const CausalStream& stream) {
  const auto at = std::lower_bound(sent_.begin(), sent_.end(), stream, precedes);
  const auto position = at - sent_.begin();
  if (at != sent_.end() && at->stream() == stream) return static_cast<std::size_t>(position);

  const CausalCount fresh{std::get<0>(stream), std::get<1>(stream), std::get<2>(stream), 0};
  had_.insert(had_.begin() + position, at_first(fresh));
  sent_.insert(at, fresh);
  shape_ += part_of_shape(stream);
  return static_cast<std::size_t>(position);
}

/// Returns the initial value of `had_` for a stream that is new to this agent.
std::uint64_t CausalKnowledge::at_first(const CausalCount& count) const {
  return count.reaches(self_) ? had_outside(count.stream()) : kEverything;
}

void CausalKnowledge::send(const CausalStream& stream, std::uint64_t base) {
  std::uint64_t& count = sent_[place(stream)].count;
  count = std::max(count, base) + 1;
}

CausalPlace CausalKnowledge::judge(const CausalCounts& counts, std::uint64_t shape, const CausalStream& own) const {
  // Equal shapes have the same streams at the same positions. This is the usual case once all agents have met.
  if (shape == shape_) {
    std::size_t exceeding = 0, last = 0;
    for (std::size_t i = 0; i < counts.size(); i++) {
      if (counts[i].count <= had_[i]) continue;
      exceeding++;
      last = i;
    }
    if (exceeding == 1 && counts[last].count == had_[last] + 1 && counts[last].stream() == own)
      return {counts[last].count, counts[last].count};
  }

  CausalPlace place{count_of(counts, own), had(own) + 1};
  std::size_t at = 0;
  for (const CausalCount& count : counts) {
    if (!count.reaches(self_)) continue;

    while (at < sent_.size() && before(sent_[at], count)) at++;
    const bool known = at < sent_.size() && sent_[at].stream() == count.stream();

    const std::uint64_t needed = count.count - (count.stream() == own);
    if (needed <= (known ? had_[at] : at_first(count))) continue;
    place.missing = {count.stream(), needed};
    break;
  }
  return place;
}

void CausalKnowledge::pass(const CausalStream& stream, std::uint64_t number) {
  const std::size_t at = place(stream);
  had_[at] = std::max(had_[at], number);
  sent_[at].count = std::max(sent_[at].count, number);
}

void CausalKnowledge::pass(const CausalStream& stream, std::uint64_t number, bool counted) {
  if (counted || find(stream) < sent_.size()) return pass(stream, number);
  std::uint64_t& had = uncounted_[std::get<2>(stream)];
  had = std::max(had, number);
}

void CausalKnowledge::learn(const CausalCounts& counts, std::uint64_t shape) {
  if (shape == shape_) {
    for (std::size_t i = 0; i < counts.size(); i++) sent_[i].count = std::max(sent_[i].count, counts[i].count);
    return;
  }

  bool news = false;
  std::size_t at = 0;
  for (const CausalCount& count : counts) {
    while (at < sent_.size() && before(sent_[at], count)) at++;
    const bool known = at < sent_.size() && sent_[at].stream() == count.stream();
    if (known) sent_[at].count = std::max(sent_[at].count, count.count);
    news = news || !known;
  }
  if (news) extend(counts);
}

/// Merges the streams that are not known yet into `sent_`, in one pass.
void CausalKnowledge::extend(const CausalCounts& counts) {
  CausalCounts sent;
  std::vector<std::uint64_t> had;
  auto other = counts.begin();
  for (std::size_t i = 0; i <= sent_.size(); i++) {
    for (; other != counts.end() && (i == sent_.size() || before(*other, sent_[i])); ++other) {
      sent.push_back(*other);
      had.push_back(at_first(*other));
      shape_ += part_of_shape(other->stream());
    }

    if (i == sent_.size()) break;
    if (other != counts.end() && other->stream() == sent_[i].stream()) ++other;
    sent.push_back(sent_[i]);
    had.push_back(had_[i]);
  }

  sent_ = std::move(sent);
  had_ = std::move(had);
}

bool CausalKnowledge::meet(AgentId id, std::uint64_t life) {
  if (life == 0) return false;
  std::uint64_t& known = sent_[place(life_of(id))].count;
  if (known >= life) return false;
  known = life;

  for (std::size_t i = 0; i < sent_.size(); i++)
    if (sent_[i].from == id && sent_[i].reaches(self_)) had_[i] = std::max(had_[i], life);
  return true;
}

bool CausalKnowledge::meet_all(const CausalCounts& counts) {
  bool news = false;
  // The incarnations are counted as streams to nobody, which are sorted last.
  for (auto count = counts.rbegin(); count != counts.rend() && count->to == kNobody; ++count)
    news = meet(count->from, count->count) || news;
  return news;
}

}  // namespace conclave
