// Values of fields whose types are declared at run time. Each type is encoded exactly like its C++ counterpart, so a
// kind has the same bytes, signatures and fingerprints in both languages.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/record.hpp"

namespace conclave::python {

/// `conclave/_declarations/_types.py` has the same order.
enum class Form : std::uint8_t {
  flag,
  integer,
  unsigned_integer,
  real,
  text,
  bytes,
  digest,
  agent,
  signature,
  payload,
  duration,
  record,
  optional,
  list,
  set,
  tuple,
  map,
  any,  ///< a tag, then a value of one of any_types()
};

struct DeclaredType {
  Form form{};
  /// The element of an optional, list or set; the members of a tuple; the key and the value of a map.
  std::vector<DeclaredType> parts{};
  std::vector<std::string> names{};  ///< the names of the members, if the tuple stands for a dataclass
};

/// The types that a value of the form `any` can have. Its tag is the position here plus 1, or 0 for None.
const std::vector<DeclaredType>& any_types();
/// The deepest nesting of values within a field.
inline constexpr int kValueDepthMax = 32;

struct DeclaredValue;

/// The content of an optional, list, set, tuple, map or `any`. A map has keys and values in turn.
struct DeclaredItems {
  using CodesItself = void;
  /// Makes empty content, or the blank members of a tuple.
  explicit DeclaredItems(const DeclaredType& declared);

  const DeclaredType* type;
  std::vector<DeclaredValue> items;
  std::uint8_t tag = 0;  ///< used only by the form `any`

  /// The type of the item at this position.
  const DeclaredType& type_at(std::size_t position) const;

  void encode(codec::Encoder& encoder) const;
  void decode(codec::Decoder& decoder);
  void print(codec::Printer& printer) const;
  void edit(codec::Editing& editing, std::string_view name);
};

struct DeclaredValue {
  using CodesItself = void;
  std::variant<bool, std::int64_t, std::uint64_t, double, std::string, Bytes, Digest, AgentId, Signature, Filler,
               Duration, RecordPtr, DeclaredItems>
      content;

  /// Returns a value that is zero, empty or absent. It borrows the type.
  static DeclaredValue blank(const DeclaredType& type);

  void encode(codec::Encoder& encoder) const;
  void decode(codec::Decoder& decoder);
  void print(codec::Printer& printer) const;
  void edit(codec::Editing& editing, std::string_view name);
};

}  // namespace conclave::python
