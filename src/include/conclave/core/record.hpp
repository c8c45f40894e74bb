// Records: named tuples of plain fields. A message body is one, and so is an event that a protocol emits. A record
// lists its fields once, in `fields`, and from that list follow the canonical bytes (for the wire, for signing, for
// hashing), the decoder, the JSON of the trace and the text of the lab notebooks:
//
//   struct Prepare : RecordOf<Prepare> {
//     static constexpr std::string_view kName = "prepare";
//     std::uint64_t view = 0;
//     Digest digest;
//     Signature signature;
//     static void fields(auto& self, auto& field) {
//       field("view", self.view);
//       field("digest", self.digest);
//       field("signature", self.signature);
//     }
//   };
//
// Records are immutable once shared: a broadcast is one body that every receiver reads.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/meaning.hpp"
#include "core/record_tags.hpp"

namespace conclave {

class FieldEditor;
struct Record;
using RecordPtr = std::shared_ptr<const Record>;

/// Bytes of a record. `filler` counts bytes that travel but carry no content (a simulated payload).
struct Encoding {
  std::string bytes;
  std::uint64_t filler = 0;

  std::uint64_t wire_bytes() const { return bytes.size() + filler; }
};

namespace codec {
class FieldVisitor;
}

/// Copies a record, or makes a blank one if given nullptr.
struct RecordMaker {
  using Function = std::shared_ptr<Record> (*)(const Record* like);
  constexpr RecordMaker(Function maker = nullptr, const Record* blank_record = nullptr)
      : function(maker), blank(blank_record) {}
  std::shared_ptr<Record> operator()(const Record* like) const { return function(like ? like : blank); }

  Function function;
  const Record* blank;  ///< set for kinds that are declared at run time, which share one function
};

struct OrderingFacts;  // defined beside the delivery layers, which alone read it

/// What is known of a kind of record. One object per kind in the program.
struct RecordType {
  std::string_view name;
  std::uint32_t tag;  ///< the kind on the wire: a hash of the name, and no two kinds of a program share it
  bool decision;      ///< it is what a user would call the result: it counts in the fingerprint of decisions

  /// The fields alone, without the tag; an unsigned encoding leaves out the record's own signature.
  void encode(const Record& record, Encoding& out) const { write(record, out, false); }
  void encode_unsigned(const Record& record, Encoding& out) const { write(record, out, true); }
  /// nullptr when the bytes are not exactly the fields of one such record.
  RecordPtr decode(std::string_view bytes) const;
  /// A copy whose fields the editor has changed (field_editor.hpp).
  RecordPtr edit(const Record& record, FieldEditor& editor) const;
  void write_json(const Record& record, std::string& out) const;
  void write_text(const Record& record, std::string& out) const;

  // All that a kind brings by itself: the rest is the same for every kind, and compiled once (codec.cpp).
  void (*write)(const Record&, Encoding&, bool skip_signature);
  void (*show)(Record&, codec::FieldVisitor&);  ///< shows each field to the visitor, in order
  RecordMaker make;                             ///< a copy, or a new one when there is nothing to copy
  Meaning (*meaning)(const Record&);
  const Record* (*enclosed)(const Record&) = nullptr;  ///< set for envelopes; see Record::enclosed()
  bool datagram = false;                               ///< see is_datagram()
  const Record* (*forwarded)(const Record&, std::size_t) = nullptr;  ///< see Record::forwarded_message()
  /// Set if the kind has a function `void describe_ordering(OrderingFacts&) const`.
  void (*describe_ordering)(const Record&, OrderingFacts&) = nullptr;
};

/// Base of every record. Not polymorphic: the type pointer stands in for a virtual table, which leaves derived records
/// aggregates.
struct Record {
  const RecordType* type;

  /// Memo of a signature check, which is a pure function of the record. See Crypto::verify.
  enum class Checked : std::uint8_t { no, valid, invalid };
  mutable std::atomic<Checked> checked{Checked::no};
  /// The number of the key ring that has signed this very object, or 0. See Crypto::sign.
  std::uint32_t signed_by_ring = 0;

  explicit Record(const RecordType& kind) : type(&kind) {}
  Record(const Record& other) : type(other.type) {}  // a copy may be altered: it carries no memo
  Record& operator=(const Record& other) {
    type = other.type;
    checked.store(Checked::no, std::memory_order_relaxed);
    signed_by_ring = 0;
    return *this;
  }
  ~Record() = default;

  /// The record as `Kind`, or nullptr when it is of another kind.
  template <class Kind>
  const Kind* as() const;

  /// What it is for, as its kind declares it.
  Meaning meaning() const { return type->meaning(*this); }
  /// The message inside this envelope, or nullptr. A kind is an envelope if it has a member `RecordPtr body`.
  const Record* enclosed() const { return type->enclosed ? type->enclosed(*this) : nullptr; }
  /// The message at this index among several that this one forwards, or nullptr after the last. A kind forwards
  /// messages if it has a function `const Record* forwarded_at(std::size_t) const`.
  const Record* forwarded_message(std::size_t at) const {
    return type->forwarded ? type->forwarded(*this, at) : nullptr;
  }
  /// The message inside all envelopes; this record if it is no envelope.
  const Record& innermost() const {
    const Record* inner = enclosed();
    return inner ? inner->innermost() : *this;
  }
  /// Canonical bytes, the tag first. Equal bytes if and only if equal records.
  Encoding encode() const;
  /// One JSON object: {"name":"prepare","view":0,…}.
  std::string json() const;
  /// One line for people: `prepare view=0 …`.
  std::string text() const;
};

/// Rebuilds a record from its canonical bytes; nullptr when they are not exactly one well-formed record of a known
/// kind. Survives any input: this is what reads bytes that an adversary has flipped.
RecordPtr decode_record(std::string_view bytes);

/// The kind of that name, or nullptr. Only kinds whose records the program can construct are known. If a user's kind
/// and a built-in one share a name, it means the user's, and `built_in_NAME` means the other.
const RecordType* find_record_type(std::string_view name);

/// The names of all kinds, in alphabetical order.
std::vector<std::string> record_type_names();

bool register_record_type(const RecordType& type);

/// Registers a kind at run time, while no simulation is running. Throws UserError if its name or its tag is taken.
/// The type must outlive all its records.
void declare_record_type(const RecordType& type);
/// Undoes declare_record_type(). Existing records of the kind stay valid.
void withdraw_record_type(const RecordType& type);

namespace codec {  // defined in codec.hpp, for every kind from its list of fields
template <class Kind>
void write(const Record& record, Encoding& out, bool skip_signature);
template <class Kind>
void show(Record& record, FieldVisitor& visitor);
template <class Kind>
std::shared_ptr<Record> make(const Record* like);
template <class Kind>
Meaning meaning(const Record& record) {
  // The base has a function of that name: what counts is whether the kind hides it.
  if constexpr (!std::is_same_v<decltype(&Kind::meaning), Meaning (Record::*)() const>)
    return static_cast<const Kind&>(record).meaning();
  else
    return {};
}
template <class Kind>
constexpr auto enclosed() -> const Record* (*)(const Record&) {
  if constexpr (requires(const Kind& kind) { requires std::is_same_v<decltype(kind.body), RecordPtr>; })
    return [](const Record& record) { return static_cast<const Kind&>(record).body.get(); };
  return nullptr;
}
template <class Kind>
constexpr auto forwarded() -> const Record* (*)(const Record&, std::size_t) {
  if constexpr (requires { &Kind::forwarded_at; })
    return [](const Record& record, std::size_t at) { return static_cast<const Kind&>(record).forwarded_at(at); };
  return nullptr;
}
template <class Kind>
constexpr auto describe_ordering() -> void (*)(const Record&, OrderingFacts&) {
  if constexpr (requires { &Kind::describe_ordering; })
    return [](const Record& record, OrderingFacts& out) { static_cast<const Kind&>(record).describe_ordering(out); };
  return nullptr;
}
}  // namespace codec

/// Whether `kind` is one of `Kinds`.
template <class... Kinds>
constexpr bool is_kind_among(const RecordType& kind) {
  return ((kind.tag == kRecordTag<Kinds>) || ...);
}

/// Whether the kind says `static constexpr bool kDecision = true;`. A decision's fields hold what was decided: neither
/// when, nor on what way (a view, a round, a retry), for these differ between runs that come to the same result.
template <class Kind>
constexpr bool is_decision() {
  if constexpr (requires { Kind::kDecision; }) return Kind::kDecision;
  return false;
}

/// Whether the kind says `static constexpr bool kDatagram = true;`. With `network.transport: tcp` such a message, and
/// any envelope around it, bypasses the connection: it is sent at once, and can be lost, doubled and overtaken.
template <class Kind>
constexpr bool is_datagram() {
  if constexpr (requires { Kind::kDatagram; }) return Kind::kDatagram;
  return false;
}

/// The one RecordType of a kind.
template <class Kind>
inline constexpr RecordType kRecordType{
    Kind::kName,        kRecordTag<Kind>,      is_decision<Kind>(),     &codec::write<Kind>, &codec::show<Kind>,
    &codec::make<Kind>, &codec::meaning<Kind>, codec::enclosed<Kind>(), is_datagram<Kind>(),
    codec::forwarded<Kind>(), codec::describe_ordering<Kind>(),
};

/// Derive records from RecordOf<Self>.
template <class Self>
struct RecordOf : Record {
  RecordOf() : Record(kRecordType<Self>) {
    static_cast<void>(&codec::kHasClaimedTag<Self>);
    static_cast<void>(registered);
  }

 private:
  inline static const bool registered = register_record_type(kRecordType<Self>);
};

// By tag and not by address: whoever only asks for a kind needs none of its code.
template <class Kind>
[[gnu::always_inline]] inline const Kind* Record::as() const {
  return type->tag == kRecordTag<Kind> ? static_cast<const Kind*>(this) : nullptr;
}

template <class Kind>
std::shared_ptr<const Kind> share(Kind record) {
  return std::make_shared<Kind>(std::move(record));
}

template <class... Cases>
struct Overload : Cases... {
  using Cases::operator()...;
};
template <class... Cases>
Overload(Cases...) -> Overload<Cases...>;

/// Calls the handler of the record's kind, among `Kinds` in that order; false when it is none of them.
template <class... Kinds, class Handler>
bool dispatch(const Record& record, Handler&& handler) {
  const std::uint32_t tag = record.type->tag;
  return ((tag == kRecordTag<Kinds> ? (handler(static_cast<const Kinds&>(record)), true) : false) || ...);
}

}  // namespace conclave

#include "core/codec.hpp"
#include "core/field_editor.hpp"
