// Changing a record without knowing its kind: an editor is shown every field of a copy, by the type of the field, and
// changes what it likes. This is how behaviours lie about any protocol's messages.
//
//   struct Renumber final : FieldEditor {
//     void number(std::string_view name, std::uint64_t& value) override { if (name == "view") value++; }
//   } renumber;
//   RecordPtr changed = record.type->edit(record, renumber);
//
// Elements of sequences are shown one by one under the sequence's name, and so are the fields of structures under their
// own. Enumerations, payload, the length of a sequence and the keys of a map stay what they are.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/signature.hpp"
#include "core/time.hpp"

namespace conclave {

struct Record;

class FieldEditor {
 public:
  virtual ~FieldEditor() = default;
  virtual void agent(std::string_view name, AgentId& value) { static_cast<void>(name), static_cast<void>(value); }
  /// Any integer; one that does not fit its field is cut to it.
  virtual void number(std::string_view name, std::uint64_t& value) {
    static_cast<void>(name), static_cast<void>(value);
  }
  virtual void flag(std::string_view name, bool& value) { static_cast<void>(name), static_cast<void>(value); }
  /// A duration, or a time since the start of the run.
  virtual void duration(std::string_view name, Duration& value) { static_cast<void>(name), static_cast<void>(value); }
  virtual void digest(std::string_view name, Digest& value) { static_cast<void>(name), static_cast<void>(value); }
  virtual void text(std::string_view name, std::string& value) { static_cast<void>(name), static_cast<void>(value); }
  /// A signature that covers the other fields of its record.
  virtual void own_signature(std::string_view name, Signature& value) {
    static_cast<void>(name), static_cast<void>(value);
  }
  /// A signature that is quoted among other content, as in a certificate.
  virtual void quoted_signature(std::string_view name, Signature& value) {
    static_cast<void>(name), static_cast<void>(value);
  }
  /// Whether the fields of this record, which is a field of the one at hand, are to be shown as well.
  virtual bool enters(const Record& inside) { return static_cast<void>(inside), false; }
  /// A floating-point number.
  virtual void real(std::string_view name, double& value) { static_cast<void>(name), static_cast<void>(value); }
};

}  // namespace conclave
