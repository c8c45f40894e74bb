// Selects a protocol step by the meaning of its messages (core/meaning.hpp). A fault that is tied to a step triggers at
// the same point of the protocol for any timeouts and latencies. A fault that is tied to a time may silently test
// something else when those change.
//
//   when: { view: 2, phase: prepare }
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/params.hpp"
#include "core/record.hpp"

namespace conclave {

/// A set of numbers, written as `3`, `2..4`, `5..` or `[1, 3..7]`.
struct NumberRanges {
  struct Range {
    std::uint64_t first;
    std::uint64_t last;
  };
  std::vector<Range> ranges;

  bool contains(std::uint64_t number) const;
  bool overlaps(const NumberRanges& other) const;
};

template <>
struct ParamType<NumberRanges> {
  static std::string name() { return "numbers"; }
  static std::string schema();
  static std::optional<NumberRanges> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const NumberRanges& numbers);
};
extern template struct ParamKindOf<std::optional<NumberRanges>>;
extern template struct ParamKindOf<std::optional<MessageRole>>;

/// Fields of a record by name, each with its value as text: `{ step: try, order: 5 }`.
struct FieldValues {
  std::vector<std::pair<std::string, std::string>> values;

  /// The record's fields that hold a flag, an integer or a text, in the order of their declaration.
  static FieldValues of(const Record& record);
  bool match(const Record& record) const;
};

template <>
struct ParamType<FieldValues> {
  static std::string name() { return "map of fields"; }
  static std::string schema();
  static std::optional<FieldValues> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const FieldValues& fields);
};

/// Matches the messages that satisfy all given conditions. A message without a view matches no condition on `view`.
struct Moment {
  std::optional<MessageRole> role;
  std::optional<std::string> phase;
  std::optional<NumberRanges> view;
  std::optional<NumberRanges> slot;
  /// Ordinals among the matching messages, from 1 for each sender. The caller counts them, because covers() and
  /// matches() do not.
  std::optional<NumberRanges> nth;
  std::optional<FieldValues> fields{};
  /// Ordinals like `nth`, but counted for each pair of sender and receiver. Only link faults support them.
  std::optional<NumberRanges> nth_on_link{};

  bool covers(const Meaning& meaning) const;
  /// True if the moment covers the meaning and the fields of the message, or of one that the message encloses or
  /// forwards.
  bool matches(const Record& message) const;
  /// False if no message can match both.
  bool overlaps(const Moment& other) const;
  static const ParamTable& params();
};
extern template struct ParamKindOf<std::optional<Moment>>;

/// True if `kinds` is empty, or lists the kind of the message or of one that it encloses.
bool is_or_encloses(const Record& message, const std::vector<const RecordType*>& kinds);

}  // namespace conclave
