#include "observers/checkers/delivery/vector_clock.hpp"

#include <cstring>
#include <utility>

namespace conclave {

namespace {

/// The size of a vector register that every 64-bit processor has.
constexpr std::size_t kClockBlockBytes = 16;

/// Grows a clock to at least this many entries. Its capacity grows no further, because there is a clock for each agent.
template <class Number>
void lengthen_clock(std::vector<Number>& numbers, std::size_t entries) {
  if (entries <= numbers.size()) return;
  const std::size_t size = (entries + kClockBlockBytes - 1) / kClockBlockBytes * kClockBlockBytes;
  numbers.reserve(size);
  numbers.resize(size);
}

/// Requires that `own` is at least as wide and as long as `theirs`.
template <class Own, class Theirs>
void raise_entries(std::vector<Own>& own, const std::vector<Theirs>& theirs) {
  for (std::size_t i = 0; i < theirs.size(); i++) own[i] = std::max(own[i], static_cast<Own>(theirs[i]));
}

/// Joins clocks of one width block by block. Checkers are compiled without automatic vectorisation.
template <class Number>
void raise_entries(std::vector<Number>& own, const std::vector<Number>& theirs) {
  using Block [[gnu::vector_size(kClockBlockBytes)]] = Number;
  Number* target = own.data();
  const Number* const end = theirs.data() + theirs.size();
  for (const Number* source = theirs.data(); source != end;) {
    Block larger;
    Block other;
    std::memcpy(&larger, target, kClockBlockBytes);
    std::memcpy(&other, source, kClockBlockBytes);
    larger = larger > other ? larger : other;
    std::memcpy(target, &larger, kClockBlockBytes);

    target += kClockBlockBytes / sizeof(Number);
    source += kClockBlockBytes / sizeof(Number);
  }
}

/// Returns the entries that are not 0, or none if that list would not halve the size of a long clock.
template <class Number>
std::vector<ClockEntry> few_nonzero_entries(const std::vector<Number>& numbers) {
  constexpr std::size_t kLongClockBytes = 1024;
  const std::size_t bytes = numbers.size() * sizeof(Number);
  if (bytes < kLongClockBytes) return {};

  // Words of zeros are skipped at once.
  constexpr std::uint32_t kPerWord = sizeof(std::uint64_t) / sizeof(Number);
  std::vector<ClockEntry> nonzero;
  for (std::uint32_t first = 0; first < numbers.size(); first += kPerWord) {
    std::uint64_t word = 0;
    std::memcpy(&word, &numbers[first], sizeof word);
    if (word == 0) continue;

    for (std::uint32_t entry = first; entry < first + kPerWord; entry++)
      if (numbers[entry] != 0) nonzero.push_back({entry, numbers[entry]});
    if (2 * nonzero.size() * sizeof(ClockEntry) > bytes) return {};
  }
  nonzero.shrink_to_fit();
  return nonzero;
}

}  // namespace

void VectorClock::set(std::uint32_t entry, std::uint32_t number) {
  if (number > UINT8_MAX) widen(number > UINT16_MAX ? 2 : 1);
  std::visit(
      [&]<class Number>(std::vector<Number>& all) {
        lengthen_clock(all, std::size_t{entry} + 1);
        all[entry] = static_cast<Number>(number);
      },
      numbers_);
}

void VectorClock::join(const ClockSnapshot& other) {
  // The last entry comes first, so that the clock grows only once.
  for (auto known = other.nonzero_.rbegin(); known != other.nonzero_.rend(); ++known)
    if (known->number > at(known->entry)) set(known->entry, known->number);

  widen(other.whole_.numbers_.index());
  std::visit(
      [](auto& own, const auto& theirs) {
        lengthen_clock(own, theirs.size());
        raise_entries(own, theirs);
      },
      numbers_, other.whole_.numbers_);
}

void VectorClock::widen(std::size_t alternative) {
  if (alternative <= numbers_.index()) return;

  Numbers wider = std::vector<std::uint16_t>();
  if (alternative == 2) wider = std::vector<std::uint32_t>();
  std::visit(
      [](auto& wide, const auto& narrow) {
        lengthen_clock(wide, narrow.size());
        raise_entries(wide, narrow);
      },
      wider, numbers_);
  numbers_ = std::move(wider);
}

ClockSnapshot::ClockSnapshot(const VectorClock& clock)
    : nonzero_(std::visit([](const auto& numbers) { return few_nonzero_entries(numbers); }, clock.numbers_)) {
  if (nonzero_.empty()) whole_ = clock;
}

}  // namespace conclave
