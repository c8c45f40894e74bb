// How each type of field is written and read. Included by record.hpp; protocols never name anything of this file.
//
// Encoding: fixed-width little-endian integers, lengths as 32 bits. Fixed widths keep message sizes independent of
// values. A double is its 8 bytes, and a map is the sequence of its keys and values in ascending order of the keys.
//
// Bytes are written for every message, so each kind has code of its own for that. All else (reading, printing, editing)
// sees a field as an address and a FieldType, so a kind costs the compiler one walk over its fields, and a type of
// field is compiled where it is first met; the usual ones are in codec.cpp.
#pragma once

#include <array>
#include <concepts>
#include <cstring>
#include <map>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/choices.hpp"
#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/signature.hpp"
#include "core/time.hpp"

namespace conclave {

/// A field that stands for `bytes` bytes of payload whose content does not matter.
struct Filler {
  std::uint32_t bytes = 0;
  bool operator==(const Filler&) const = default;
};

/// Bytes of any content. People see how many there are and the first kShownBytes.
struct Bytes {
  std::string content;
  bool operator==(const Bytes&) const = default;
};

/// Elements that a decoded sequence may have at most: a forged length must not allocate gigabytes.
inline constexpr std::uint32_t kSequenceLengthMax = 1u << 20;
/// Records inside records inside records: deeper bytes are refused.
inline constexpr int kRecordDepthMax = 8;

namespace codec {

template <class T>
concept Struct = std::is_class_v<T> && !std::derived_from<T, Record> && requires(T & t, int& visitor) {
  T::fields(t, visitor);
};

template <class T>
concept Scalar = std::is_integral_v<T> || std::is_enum_v<T>;

/// A type of field that codes itself, with the members `encode(Encoder&) const`, `decode(Decoder&)`,
/// `print(Printer&) const` and `edit(Editing&, std::string_view name)`.
template <class T>
concept Custom = requires {
  typename T::CodesItself;
};

/// Writes at the end of an encoding. Fields are gathered first and appended when the encoder goes: most records are
/// short.
class Encoder {
 public:
  Encoder(Encoding& out, bool skip_signature) : out_(out), skip_signature_(skip_signature) {}
  Encoder(const Encoder&) = delete;
  Encoder& operator=(const Encoder&) = delete;
  /// Can throw std::bad_alloc. A failed settle() leaves nothing gathered, so it does not throw again during unwinding.
  ~Encoder() noexcept(false) { settle(); }

  /// A field.
  template <class T>
  void operator()(std::string_view, const T& value) {
    gather(value);
  }
  void operator()(std::string_view, const Signature& value) {
    if (!skip_signature_) gather(value);
  }
  /// A value by itself, appended at once.
  template <class T>
  void put(const T& value) {
    gather(value);
    settle();
  }

 private:
  template <Scalar T>
  [[gnu::always_inline]] void gather(T value) {
    add(&value, sizeof value);
  }
  void gather(double value) { add(&value, sizeof value); }
  void gather(Duration value) { gather(value.count()); }
  void gather(Time value) { gather(nanoseconds(value)); }
  void gather(const std::string& value);
  void gather(const Bytes& value) { gather(value.content); }
  void gather(const Digest& value) { add(value.bytes.data(), sizeof value.bytes); }
  void gather(const Signature& value) {
    gather(value.signer);
    add(value.bytes.data(), sizeof value.bytes);
  }
  void gather(const Filler& value) { gather(value.bytes), out_.filler += value.bytes; }
  template <class T>
  void gather(const std::optional<T>& value) {
    gather(value.has_value());
    if (value) gather(*value);
  }
  template <class T>
  void gather(const std::vector<T>& values) {
    gather(static_cast<std::uint32_t>(values.size()));
    for (const T& value : values) gather(value);
  }
  template <class Key, class T>
  void gather(const std::map<Key, T>& entries) {
    gather(static_cast<std::uint32_t>(entries.size()));
    for (const auto& [key, value] : entries) gather(key), gather(value);
  }
  template <Custom T>
  void gather(const T& value) {
    const bool skipped = std::exchange(skip_signature_, false);
    value.encode(*this);
    skip_signature_ = skipped;
  }
  /// A record inside a record, signature and all; absent when null.
  template <class Kind>
  void gather(const std::shared_ptr<const Kind>& value) {
    gather_record(value.get());
  }
  template <Struct T>
  void gather(const T& value) {
    const bool skipped = std::exchange(skip_signature_, false);
    T::fields(value, *this);
    skip_signature_ = skipped;
  }
  void gather_record(const Record* record);

  [[gnu::always_inline]] void add(const void* bytes, std::size_t size) {
    if (size > sizeof gathered_ - size_) [[unlikely]]
      settle();
    std::memcpy(gathered_ + size_, bytes, size);
    size_ += size;
  }
  void settle();

  Encoding& out_;
  bool skip_signature_;  ///< of the record itself, not of what is in it
  std::size_t size_ = 0;
  char gathered_[256];
};

class Decoder;
class Printer;
class Editing;
class FieldVisitor;

/// What a field holds. Enumerations count as integers.
enum class FieldKind : std::uint8_t {
  flag,
  unsigned_integer,
  signed_integer,
  real,
  agent,
  duration,
  time,
  text,
  bytes,
  digest,
  signature,
  filler,
  record,
  optional,
  list,
  map,
  structure,
  custom,
};

/// The names of an enumeration's values, by their numbers.
using EnumeratorNames = std::map<std::int64_t, std::string_view>;

/// Access to a field whose C++ type is not known. Functions that do not apply to its kind are null.
struct FieldShape {
  FieldKind kind;
  std::size_t size;  ///< of the field in memory, which tells the width of an integer
  /// Shows the fields of a structure, the elements of a list or an optional, or each key and value of a map. The
  /// visitor must not change a key.
  void (*show)(void* field, FieldVisitor&) = nullptr;
  /// Empties a list, an optional or a map.
  void (*clear)(void* field) = nullptr;
  /// Adds an element, which the visitor fills in; for a map, it is shown the key and then the value.
  void (*append)(void* field, FieldVisitor&) = nullptr;
  RecordPtr (*get_record)(const void* field) = nullptr;
  /// Returns false if the field cannot hold a record of that kind.
  bool (*set_record)(void* field, const RecordPtr&) = nullptr;
  /// It is null unless the field is an enumeration with Choices (core/choices.hpp).
  EnumeratorNames (*enumerators)() = nullptr;
};

/// What is known of a type of field.
struct FieldType {
  void (*decode)(Decoder&, void* field);
  void (*print)(Printer&, const void* field);
  void (*edit)(Editing&, std::string_view name, void* field);
  bool signature;
  FieldShape shape;
};

template <class T>
struct FieldOf {
  static void decode(Decoder& decoder, void* field);
  static void print(Printer& printer, const void* field);
  static void edit(Editing& editing, std::string_view name, void* field);
  static const FieldType& type();
};

/// Sees the fields of a record or of a structure, in order.
class FieldVisitor {
 public:
  template <class T>
  void operator()(std::string_view name, T& value) {
    visit(name, &value, FieldOf<T>::type());
  }
  virtual void visit(std::string_view name, void* field, const FieldType& type) = 0;

 protected:
  ~FieldVisitor() = default;
};

class Decoder final : public FieldVisitor {
 public:
  explicit Decoder(std::string_view bytes) : rest_(bytes) {}

  void visit(std::string_view, void* field, const FieldType& type) override { type.decode(*this, field); }
  bool ok() const { return ok_; }
  bool done() const { return ok_ && rest_.empty(); }
  void fail() { ok_ = false; }

  template <Scalar T>
  void get(T& value) {
    if constexpr (std::is_same_v<T, bool>) {
      std::uint8_t byte = 0;
      get(byte);
      ok_ = ok_ && byte <= 1;
      value = byte == 1;
    } else {
      take(&value, sizeof value);
    }
  }
  void get(double& value) { take(&value, sizeof value); }
  void get(Duration& value);
  void get(Time& value);
  void get(std::string& value);
  void get(Bytes& value) { get(value.content); }
  void get(Digest& value) { take(value.bytes.data(), value.bytes.size()); }
  void get(Signature& value) { get(value.signer), take(value.bytes.data(), value.bytes.size()); }
  void get(Filler& value) { get(value.bytes); }
  template <class T>
  void get(std::optional<T>& value) {
    bool present = false;
    get(present);
    value.reset();
    if (ok_ && present) get(value.emplace());
  }
  template <class T>
  void get(std::vector<T>& values) {
    std::uint32_t length = 0;
    get(length);
    values.clear();
    if (!ok_ || length > kSequenceLengthMax) return fail();
    for (std::uint32_t i = 0; i < length && ok_; i++) get(values.emplace_back());
  }
  template <class Key, class T>
  void get(std::map<Key, T>& entries) {
    std::uint32_t length = 0;
    get(length);
    entries.clear();
    if (!ok_ || length > kSequenceLengthMax) return fail();
    for (std::uint32_t i = 0; i < length && ok_; i++) {
      Key key{};
      get(key);
      if (!entries.empty() && !(entries.rbegin()->first < key)) return fail();  // not the canonical order
      get(entries[std::move(key)]);
    }
  }
  template <Custom T>
  void get(T& value) {
    value.decode(*this);
  }
  template <class Kind>
  void get(std::shared_ptr<const Kind>& value) {
    const RecordPtr record = get_record();
    if constexpr (std::is_same_v<Kind, Record>) {
      value = record;
    } else {
      if (record && !record->template as<Kind>()) return fail();
      value = std::static_pointer_cast<const Kind>(record);
    }
  }
  template <Struct T>
  void get(T& value) {
    T::fields(value, static_cast<FieldVisitor&>(*this));
  }

 private:
  void take(void* target, std::size_t size);
  /// Null when absent, and when it cannot be read.
  RecordPtr get_record();

  std::string_view rest_;
  bool ok_ = true;
};

void append_json_string(std::string& out, std::string_view text);

/// Writes fields as `"name":value`, or as ` name=value` when `plain`.
class Printer final : public FieldVisitor {
 public:
  Printer(std::string& out, bool plain, bool first) : out_(out), plain_(plain), first_(first) {}

  void visit(std::string_view name, void* field, const FieldType& type) override;

  template <Scalar T>
  void put(T value) {
    if constexpr (std::is_same_v<T, bool>) {
      out_ += value ? "true" : "false";
    } else if constexpr (std::is_enum_v<T>) {
      put(static_cast<std::underlying_type_t<T>>(value));
    } else if constexpr (std::is_signed_v<T>) {
      put_signed(value);
    } else {
      put_unsigned(value);
    }
  }
  void put(AgentId value) { plain_&& value == kNobody ? void(out_ += "nobody") : put_unsigned(index(value)); }
  /// JSON has no infinities and no NaN, so they are written as strings.
  void put(double value);
  void put(Duration value) { put_signed(value.count()); }
  void put(Time value) { put_signed(nanoseconds(value)); }
  void put(const std::string& value);
  void put(const Bytes& value);
  void put(const Digest& value);
  void put(const Signature& value);
  void put(const Filler& value) { put(value.bytes); }
  template <class T>
  void put(const std::optional<T>& value) {
    value ? put(*value) : void(out_ += "null");
  }
  template <class T>
  void put(const std::vector<T>& values) {
    out_ += '[';
    for (std::size_t i = 0; i < values.size(); i++) {
      if (i > 0) out_ += plain_ ? " " : ",";
      put(values[i]);
    }
    out_ += ']';
  }
  template <class Key, class T>
  void put(const std::map<Key, T>& entries) {
    put_entries(entries, std::is_same_v<Key, std::string>);
  }
  /// Pairs of a key and a value, as an object. JSON keys are strings, so other keys give a list of pairs.
  template <class Entries>
  void put_entries(const Entries& entries, bool text_keys) {
    const bool object = text_keys || plain_;
    out_ += object ? '{' : '[';
    const char* separator = "";
    for (const auto& [key, value] : entries) {
      (out_ += std::exchange(separator, plain_ ? " " : ",")) += object ? "" : "[";
      put(key);
      out_ += object ? ':' : ',';
      put(value);
      if (!object) out_ += ']';
    }
    out_ += object ? '}' : ']';
  }
  template <Custom T>
  void put(const T& value) {
    value.print(*this);
  }
  template <class Kind>
  void put(const std::shared_ptr<const Kind>& value) {
    put_record(value.get());
  }
  template <Struct T>
  void put(const T& value) {
    out_ += plain_ ? '(' : '{';
    Printer nested(out_, plain_, true);
    T::fields(const_cast<T&>(value), static_cast<FieldVisitor&>(nested));  // a printer changes nothing
    out_ += plain_ ? ')' : '}';
  }

 private:
  void put_signed(std::int64_t value);
  void put_unsigned(std::uint64_t value);
  void put_record(const Record* record);

  std::string& out_;
  const bool plain_;
  bool first_;
};

/// Shows fields to a FieldEditor.
class Editing final : public FieldVisitor {
 public:
  Editing(FieldEditor& editor, bool outermost) : editor_(editor), outermost_(outermost) {}

  void visit(std::string_view name, void* field, const FieldType& type) override;

  template <Scalar T>
  void show(std::string_view name, T& value) {
    if constexpr (std::is_same_v<T, bool>) {
      show_flag(name, value);
    } else if constexpr (std::is_integral_v<T>) {
      value = static_cast<T>(show_number(name, static_cast<std::uint64_t>(value)));
    }
  }
  void show(std::string_view name, double& value);
  void show(std::string_view name, AgentId& value);
  void show(std::string_view name, Duration& value);
  void show(std::string_view name, Time& value);
  void show(std::string_view name, std::string& value);
  void show(std::string_view name, Bytes& value) { show(name, value.content); }
  void show(std::string_view name, Digest& value);
  void show(std::string_view name, Signature& value);
  void show(std::string_view, Filler&) {}
  template <class T>
  void show(std::string_view name, std::optional<T>& value) {
    if (value) show(name, *value);
  }
  template <class T>
  void show(std::string_view name, std::vector<T>& values) {
    for (T& value : values) show(name, value);
  }
  template <class Key, class T>
  void show(std::string_view name, std::map<Key, T>& entries) {
    for (auto& [key, value] : entries) show(name, value);
  }
  template <Custom T>
  void show(std::string_view name, T& value) {
    Editing nested(editor_, false);
    value.edit(nested, name);
  }
  template <class Kind>
  void show(std::string_view, std::shared_ptr<const Kind>& value) {
    if (RecordPtr changed = edited(value.get())) value = std::static_pointer_cast<const Kind>(std::move(changed));
  }
  template <Struct T>
  void show(std::string_view, T& value) {
    Editing nested(editor_, false);
    T::fields(value, static_cast<FieldVisitor&>(nested));
  }

 private:
  void show_flag(std::string_view name, bool& value);
  std::uint64_t show_number(std::string_view name, std::uint64_t value);
  /// The editor's version of a record inside this one, or nullptr when it leaves it alone.
  RecordPtr edited(const Record* inside);

  FieldEditor& editor_;
  const bool outermost_;
};

template <class T>
constexpr FieldKind simple_kind() {
  if constexpr (std::is_same_v<T, bool>) return FieldKind::flag;
  if constexpr (std::is_same_v<T, AgentId>) return FieldKind::agent;
  if constexpr (std::is_enum_v<T>) return simple_kind<std::underlying_type_t<T>>();
  if constexpr (std::is_integral_v<T>)
    return std::is_signed_v<T> ? FieldKind::signed_integer : FieldKind::unsigned_integer;
  if constexpr (std::is_same_v<T, double>) return FieldKind::real;
  if constexpr (std::is_same_v<T, Duration>) return FieldKind::duration;
  if constexpr (std::is_same_v<T, Time>) return FieldKind::time;
  if constexpr (std::is_same_v<T, std::string>) return FieldKind::text;
  if constexpr (std::is_same_v<T, Bytes>) return FieldKind::bytes;
  if constexpr (std::is_same_v<T, Digest>) return FieldKind::digest;
  if constexpr (std::is_same_v<T, Signature>) return FieldKind::signature;
  if constexpr (std::is_same_v<T, Filler>) return FieldKind::filler;
  return FieldKind::custom;
}

template <class T>
struct ShapeOf {
  static EnumeratorNames enumerators() {
    EnumeratorNames names;
    each_enumerator<T>(
        [&names](T value, std::string_view name) { names.emplace(static_cast<std::int64_t>(value), name); });
    return names;
  }
  static constexpr FieldShape get() {
    FieldShape shape{simple_kind<T>(), sizeof(T)};
    if constexpr (std::is_enum_v<T> && requires { Choices<T>::kNames; }) shape.enumerators = &enumerators;
    return shape;
  }
};
template <Struct T>
struct ShapeOf<T> {
  static void show(void* field, FieldVisitor& visitor) { T::fields(*static_cast<T*>(field), visitor); }
  static constexpr FieldShape get() { return {FieldKind::structure, sizeof(T), &show}; }
};
template <class T>
struct ShapeOf<std::optional<T>> {
  static std::optional<T>& of(void* field) { return *static_cast<std::optional<T>*>(field); }
  static void show(void* field, FieldVisitor& visitor) {
    if (of(field)) visitor({}, *of(field));
  }
  static void clear(void* field) { of(field).reset(); }
  static void append(void* field, FieldVisitor& visitor) { visitor({}, of(field).emplace()); }
  static constexpr FieldShape get() { return {FieldKind::optional, sizeof(std::optional<T>), &show, &clear, &append}; }
};
template <class T>
struct ShapeOf<std::vector<T>> {
  static std::vector<T>& of(void* field) { return *static_cast<std::vector<T>*>(field); }
  static void show(void* field, FieldVisitor& visitor) {
    for (T& value : of(field)) visitor({}, value);
  }
  static void clear(void* field) { of(field).clear(); }
  static void append(void* field, FieldVisitor& visitor) { visitor({}, of(field).emplace_back()); }
  static constexpr FieldShape get() { return {FieldKind::list, sizeof(std::vector<T>), &show, &clear, &append}; }
};
template <class Key, class T>
struct ShapeOf<std::map<Key, T>> {
  static std::map<Key, T>& of(void* field) { return *static_cast<std::map<Key, T>*>(field); }
  static void show(void* field, FieldVisitor& visitor) {
    for (auto& [key, value] : of(field)) visitor({}, const_cast<Key&>(key)), visitor({}, value);
  }
  static void clear(void* field) { of(field).clear(); }
  static void append(void* field, FieldVisitor& visitor) {
    Key key{};
    visitor({}, key);
    visitor({}, of(field)[std::move(key)]);
  }
  static constexpr FieldShape get() { return {FieldKind::map, sizeof(std::map<Key, T>), &show, &clear, &append}; }
};
template <class Kind>
struct ShapeOf<std::shared_ptr<const Kind>> {
  using Pointer = std::shared_ptr<const Kind>;
  static RecordPtr get_record(const void* field) { return *static_cast<const Pointer*>(field); }
  static bool set_record(void* field, const RecordPtr& record) {
    if constexpr (!std::is_same_v<Kind, Record>)
      if (record && !record->template as<Kind>()) return false;
    *static_cast<Pointer*>(field) = std::static_pointer_cast<const Kind>(record);
    return true;
  }
  static constexpr FieldShape get() {
    return {FieldKind::record, sizeof(Pointer), nullptr, nullptr, nullptr, &get_record, &set_record};
  }
};

template <class T>
void FieldOf<T>::decode(Decoder& decoder, void* field) {
  decoder.get(*static_cast<T*>(field));
}
template <class T>
void FieldOf<T>::print(Printer& printer, const void* field) {
  printer.put(*static_cast<const T*>(field));
}
template <class T>
void FieldOf<T>::edit(Editing& editing, std::string_view name, void* field) {
  editing.show(name, *static_cast<T*>(field));
}
template <class T>
const FieldType& FieldOf<T>::type() {
  static constexpr FieldType kType{&decode, &print, &edit, std::is_same_v<T, Signature>, ShapeOf<T>::get()};
  return kType;
}

extern template struct FieldOf<bool>;
extern template struct FieldOf<std::uint8_t>;
extern template struct FieldOf<std::uint32_t>;
extern template struct FieldOf<std::uint64_t>;
extern template struct FieldOf<std::int64_t>;
extern template struct FieldOf<double>;
extern template struct FieldOf<AgentId>;
extern template struct FieldOf<Duration>;
extern template struct FieldOf<Time>;
extern template struct FieldOf<std::string>;
extern template struct FieldOf<Bytes>;
extern template struct FieldOf<Digest>;
extern template struct FieldOf<Signature>;
extern template struct FieldOf<Filler>;
extern template struct FieldOf<RecordPtr>;
extern template struct FieldOf<std::vector<std::uint32_t>>;
extern template struct FieldOf<std::vector<std::uint64_t>>;
extern template struct FieldOf<std::vector<std::int64_t>>;
extern template struct FieldOf<std::vector<AgentId>>;
extern template struct FieldOf<std::vector<std::string>>;

template <class Kind>
void write(const Record& record, Encoding& out, bool skip_signature) {
  Encoder encoder(out, skip_signature);
  Kind::fields(static_cast<const Kind&>(record), encoder);
}

template <class Kind>
void show(Record& record, FieldVisitor& visitor) {
  Kind::fields(static_cast<Kind&>(record), visitor);
}

template <class Kind>
std::shared_ptr<Record> make(const Record* like) {
  return like ? std::make_shared<Kind>(static_cast<const Kind&>(*like)) : std::make_shared<Kind>();
}

}  // namespace codec

}  // namespace conclave
