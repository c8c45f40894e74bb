#include "core/moment.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <limits>

namespace conclave {

namespace {

constexpr std::uint64_t kOpenEnd = std::numeric_limits<std::uint64_t>::max();

std::optional<std::uint64_t> number(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  return failed == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

std::optional<NumberRanges::Range> range(const Value& value) {
  if (!value.is_scalar()) return std::nullopt;
  const std::string_view text = value.text;
  const std::size_t dots = text.find("..");
  const auto first = number(text.substr(0, dots));
  const auto last = dots == text.npos         ? first
                    : dots + 2 == text.size() ? std::optional(kOpenEnd)
                                              : number(text.substr(dots + 2));
  return first && last && *first <= *last ? std::optional(NumberRanges::Range{*first, *last}) : std::nullopt;
}

/// `pre-prepare` and `pre_prepare` are one phase: papers write the one, names of messages the other.
bool same_phase(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return x == y || (x == '_' && y == '-') || (x == '-' && y == '_'); });
}

}  // namespace

bool NumberRanges::contains(std::uint64_t number) const {
  return std::any_of(ranges.begin(), ranges.end(),
                     [number](const Range& range) { return range.first <= number && number <= range.last; });
}

bool NumberRanges::overlaps(const NumberRanges& other) const {
  return std::any_of(ranges.begin(), ranges.end(), [&](const Range& range) {
    return std::any_of(other.ranges.begin(), other.ranges.end(),
                       [&](const Range& theirs) { return range.first <= theirs.last && theirs.first <= range.last; });
  });
}

std::string ParamType<NumberRanges>::schema() {
  const std::string one = R"({"anyOf":[{"type":"integer","minimum":0},)"
                          R"({"type":"string","pattern":"^[0-9]+(\\.\\.[0-9]*)?$"}]})";
  return R"({"anyOf":[)" + one + R"(,{"type":"array","minItems":1,"items":)" + one + "}]}";
}

std::optional<NumberRanges> ParamType<NumberRanges>::read(const Value& value, Diagnostics& diagnostics) {
  NumberRanges numbers;
  const auto add = [&](const Value& written) {
    if (const auto read = range(written)) return numbers.ranges.push_back(*read);
    params_detail::wrong_type(written, "a number such as `2`, a range such as `2..4` or `2..`, or a list of these",
                              diagnostics);
  };
  if (!value.is_list() || value.items.empty()) {
    add(value);
  } else {
    for (const Value& item : value.items) add(item);
  }
  return numbers.ranges.empty() ? std::nullopt : std::optional(std::move(numbers));
}

Value ParamType<NumberRanges>::write(const NumberRanges& numbers) {
  Value list = Value::list();
  for (const auto& [first, last] : numbers.ranges)
    list.items.push_back(Value::scalar(first == last      ? fmt::format("{}", first)
                                       : last == kOpenEnd ? fmt::format("{}..", first)
                                                          : fmt::format("{}..{}", first, last)));
  return list.items.size() == 1 ? list.items.front() : list;
}

bool Moment::covers(const Meaning& meaning) const {
  return (!role || *role == meaning.role) && (!phase || same_phase(*phase, meaning.phase)) &&
         (!view || (meaning.view && view->contains(*meaning.view))) &&
         (!slot || (meaning.slot && slot->contains(*meaning.slot)));
}

bool Moment::matches(const Record& message) const {
  for (const Record* part = &message; part; part = part->enclosed())
    if (covers(part->meaning())) return true;
  return false;
}

bool is_or_encloses(const Record& message, const std::vector<const RecordType*>& kinds) {
  if (kinds.empty()) return true;
  for (const Record* part = &message; part; part = part->enclosed())
    if (std::find(kinds.begin(), kinds.end(), part->type) != kinds.end()) return true;
  return false;
}

bool Moment::overlaps(const Moment& other) const {
  return (!role || !other.role || *role == *other.role) &&
         (!phase || !other.phase || same_phase(*phase, *other.phase)) &&
         (!view || !other.view || view->overlaps(*other.view)) &&
         (!slot || !other.slot || slot->overlaps(*other.slot)) && (!nth || !other.nth || nth->overlaps(*other.nth));
}

const ParamTable& Moment::params() {
  static const auto table =
      Params<Moment>()
          .add("role", &Moment::role, "the purpose of the messages")
          .add("phase", &Moment::phase, "the phase as the protocol's paper calls it, such as `prepare`")
          .add("view", &Moment::view, "views, rounds or terms: `2`, `2..4`, `5..`, `[1, 3..7]`")
          .add("slot", &Moment::slot, "slots, heights or log indices, written like `view`")
          .add("nth", &Moment::nth, "which of these messages, counted from 1 for each sender");
  return table;
}

template struct ParamKindOf<std::optional<NumberRanges>>;
template struct ParamKindOf<std::optional<MessageRole>>;
template struct ParamKindOf<std::optional<Moment>>;

}  // namespace conclave
