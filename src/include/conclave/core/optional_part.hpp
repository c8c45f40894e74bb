// A field of a record that takes no bytes, and is not printed, while it is empty. So a record can gain a field without
// a change to the size or the hash of the records that do not use it.
//
// A part that is present starts with a marker of 8 bytes, and the decoder looks ahead for it. The fields that follow a
// part must never start with these bytes.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

#include "core/codec.hpp"

namespace conclave {

inline constexpr std::uint64_t kOptionalPartMarker = 0xf3a9'c71d'85e4'6bb2;

/// A visitor that also sees the absent parts, which are created for it.
class EveryPartVisitor : public codec::FieldVisitor {
 public:
  /// Announces that the next field is such a part.
  virtual void before_part() = 0;
  /// Returns false to leave an absent part as it is.
  virtual bool creates_part(std::string_view /*name*/) { return true; }

 protected:
  ~EveryPartVisitor() = default;
};

/// Call it in `fields` in place of `field(name, part)`. `part` is a std::optional.
template <class Visitor, class Part>
void optional_part(Visitor& field, std::string_view name, Part& part) {
  if constexpr (std::is_same_v<Visitor, codec::Encoder>) {
    if (part) field(name, kOptionalPartMarker);
  } else if (auto* decoder = dynamic_cast<codec::Decoder*>(&field)) {
    codec::Decoder ahead = *decoder;
    std::uint64_t word = 0;
    ahead.get(word);
    part.reset();
    if (ahead.ok() && word == kOptionalPartMarker) {
      decoder->get(word);
      part.emplace();
    }
  } else if (auto* lister = dynamic_cast<EveryPartVisitor*>(&field)) {
    lister->before_part();
    if (!part && lister->creates_part(name)) part.emplace();
  }

  if (part) field(name, *part);
}

}  // namespace conclave
