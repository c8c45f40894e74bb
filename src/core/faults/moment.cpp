#include "core/faults/moment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <limits>

#include "core/field_access.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/messages/message_steps.hpp"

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

/// `pre-prepare` and `pre_prepare` are the same phase, because papers use the first form and message names the second.
bool same_phase(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return x == y || (x == '_' && y == '-') || (x == '-' && y == '_'); });
}

template <class Byte, class Short, class Word, class Long>
std::string integer_text(FieldReference field) {
  switch (field.type->shape.size) {
    case 1: return std::to_string(*static_cast<const Byte*>(field.address));
    case 2: return std::to_string(*static_cast<const Short*>(field.address));
    case 4: return std::to_string(*static_cast<const Word*>(field.address));
    default: return std::to_string(*static_cast<const Long*>(field.address));
  }
}

std::optional<std::string> plain_field_text(FieldReference field) {
  using Kind = codec::FieldKind;
  switch (field.type->shape.kind) {
    case Kind::flag: return *static_cast<const bool*>(field.address) ? "true" : "false";
    case Kind::unsigned_integer: return integer_text<std::uint8_t, std::uint16_t, std::uint32_t, std::uint64_t>(field);
    case Kind::signed_integer: return integer_text<std::int8_t, std::int16_t, std::int32_t, std::int64_t>(field);
    case Kind::text: return *static_cast<const std::string*>(field.address);
    default: return std::nullopt;
  }
}

/// Whether some field has a different value in each.
bool contradict(const FieldValues& some, const FieldValues& others) {
  for (const auto& [name, value] : some.values)
    for (const auto& [other_name, other_value] : others.values)
      if (name == other_name && value != other_value) return true;
  return false;
}

}  // namespace

FieldValues FieldValues::of(const Record& record) {
  FieldValues fields;
  FieldCallback collect([&fields](std::string_view name, FieldReference field) {
    if (std::optional<std::string> value = plain_field_text(field)) fields.values.emplace_back(name, std::move(*value));
  });
  record.type->show(const_cast<Record&>(record), collect);
  return fields;
}

bool FieldValues::match(const Record& record) const {
  std::size_t matching = 0;
  FieldCallback compare([&](std::string_view name, FieldReference field) {
    for (const auto& [wanted, value] : values) matching += wanted == name && plain_field_text(field) == value;
  });
  record.type->show(const_cast<Record&>(record), compare);
  return matching == values.size();
}

std::string ParamType<FieldValues>::schema() {
  return R"({"type":"object","minProperties":1,"additionalProperties":{"type":["string","integer","boolean"]}})";
}

std::optional<FieldValues> ParamType<FieldValues>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.entries.empty()) {
    params_detail::wrong_type(value, "fields with their values, such as `{ order: 5 }`", diagnostics);
    return std::nullopt;
  }

  FieldValues fields;
  for (const Value::Entry& entry : value.entries) {
    if (!entry.value.is_scalar())
      params_detail::wrong_type(entry.value, "an integer, a text, `true` or `false`", diagnostics);
    fields.values.emplace_back(entry.key, entry.value.text);
  }
  return fields;
}

Value ParamType<FieldValues>::write(const FieldValues& fields) {
  Value map = Value::map();
  for (const auto& [name, value] : fields.values)
    map.set(name, Value::scalar(value, !number(value) && value != "true" && value != "false"));
  return map;
}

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
  return any_step(message,
                  [this](const Record& part) { return covers(part.meaning()) && (!fields || fields->match(part)); });
}

bool is_or_encloses(const Record& message, const std::vector<const RecordType*>& kinds) {
  if (kinds.empty()) return true;
  return any_part(message, [&](const Record& part) { return std::ranges::find(kinds, part.type) != kinds.end(); });
}

bool Moment::overlaps(const Moment& other) const {
  return (!role || !other.role || *role == *other.role) &&
         (!phase || !other.phase || same_phase(*phase, *other.phase)) &&
         (!view || !other.view || view->overlaps(*other.view)) &&
         (!slot || !other.slot || slot->overlaps(*other.slot)) && (!nth || !other.nth || nth->overlaps(*other.nth)) &&
         !(fields && other.fields && contradict(*fields, *other.fields));
}

const ParamTable& Moment::params() {
  static const auto table =
      Params<Moment>()
          .add("role", &Moment::role, "the purpose of the messages")
          .add("phase", &Moment::phase, "the phase as the protocol's paper calls it, such as `prepare`")
          .add("view", &Moment::view, "views, rounds or terms: `2`, `2..4`, `5..`, `[1, 3..7]`")
          .add("slot", &Moment::slot, "slots, heights or log indices, written like `view`")
          .add("fields", &Moment::fields, "values of integer, text or flag fields, such as `{ step: try, order: 5 }`")
          .add("nth", &Moment::nth, "which of these messages, counted from 1 for each sender")
          .add("nth_on_link", &Moment::nth_on_link,
               "for link faults: which of these messages, counted from 1 for each sender and receiver");
  return table;
}

template struct ParamKindOf<std::optional<NumberRanges>>;
template struct ParamKindOf<std::optional<MessageRole>>;
template struct ParamKindOf<std::optional<Moment>>;

}  // namespace conclave
