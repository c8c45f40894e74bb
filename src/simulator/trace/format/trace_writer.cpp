#include "simulator/trace/format/trace_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <stdexcept>
#include <utility>
#include <vector>

#include "core/messages/bundled_messages.hpp"
#include "core/stake.hpp"
#include "core/text/join_text.hpp"

namespace conclave {

namespace {

/// A line without the name of its kind and without its body, at most: some keys and six numbers.
constexpr std::size_t kLineBytes = 512;

/// The digits of every number below 1000: longer ones are put together of them.
class ThreeDigits {
 public:
  static constexpr std::uint64_t kEnd = 1000;
  struct Digits {
    std::array<char, 3> text;  ///< without leading zeros
    std::uint8_t size;
    std::array<char, 4> filled;  ///< three digits, zeros and all
  };
  constexpr ThreeDigits() {
    for (std::uint32_t value = 0; value < kEnd; value++) {
      Digits& digits = digits_[value];
      digits.filled = {static_cast<char>('0' + value / 100), static_cast<char>('0' + value / 10 % 10),
                       static_cast<char>('0' + value % 10)};
      digits.size = value < 10 ? 1 : value < 100 ? 2 : 3;
      for (std::uint8_t i = 0; i < digits.size; i++) digits.text[i] = digits.filled[3 - digits.size + i];
    }
  }
  constexpr const Digits& operator[](std::uint64_t value) const { return digits_[value]; }

 private:
  std::array<Digits, kEnd> digits_{};
};
constexpr ThreeDigits kThreeDigits;

// Each of these writes to room that is known to suffice, and returns where it ends. Half the cost of a trace is here:
// literals are copied with their length known to the compiler, and what is written too far is written over.

template <std::size_t Size>
[[gnu::always_inline]] inline char* put(char* at, const char (&literal)[Size]) {
  std::memcpy(at, literal, Size - 1);
  return at + Size - 1;
}

[[gnu::always_inline]] inline char* put(char* at, std::string_view text) {
  if (text.size() >= 4 && text.size() <= 8) {  // as most names are
    std::memcpy(at, text.data(), 4);
    std::memcpy(at + text.size() - 4, text.data() + text.size() - 4, 4);
  } else {
    std::memcpy(at, text.data(), text.size());
  }
  return at + text.size();
}

[[gnu::always_inline]] inline char* put_first(char* at, std::uint64_t value) {
  const ThreeDigits::Digits& digits = kThreeDigits[value];
  std::memcpy(at, &digits, 4);
  return at + digits.size;
}
[[gnu::always_inline]] inline char* put_next(char* at, std::uint64_t value) {
  std::memcpy(at, &kThreeDigits[value].filled, 4);
  return at + 3;
}

constexpr std::uint64_t kThousand = ThreeDigits::kEnd;
constexpr std::uint64_t kMillion = kThousand * kThousand;

[[gnu::always_inline]] inline char* put_six(char* at, std::uint64_t value) {
  return put_next(put_next(at, value / kThousand), value % kThousand);
}

char* put_long(char* at, std::uint64_t value);

[[gnu::always_inline]] inline char* put(char* at, std::uint64_t value) {
  if (value < kThousand) return put_first(at, value);
  if (value < kMillion) return put_next(put_first(at, value / kThousand), value % kThousand);
  if (value < kMillion * kThousand) return put_six(put_first(at, value / kMillion), value % kMillion);
  return put_long(at, value);
}

[[gnu::noinline]] char* put_long(char* at, std::uint64_t value) {
  return put_six(put(at, value / kMillion), value % kMillion);
}

std::string_view kind_name(const Event& event) {
  return event.type ? event.type->name : "unknown";
}

std::string_view innermost_kind_name(const Event& event) {
  return event.record ? first_content(*event.record).type->name : kind_name(event);
}

[[gnu::always_inline]] inline char* put_arrival(char* at, const Event& event) {
  at = put(at, std::uint64_t{index(event.peer)});
  at = put(at, ",\"message\":");
  at = put(at, event.message);
  at = put(at, ",\"kind\":\"");
  return put(at, kind_name(event));
}

/// What link rules did to a message, if they did anything.
[[gnu::always_inline]] inline char* put_injected(char* at, const Event& event) {
  if (event.held_back > Duration::zero())
    at = put(put(at, ",\"held_back_ns\":"), static_cast<std::uint64_t>(event.held_back.count()));
  if (event.copy > 0) at = put(put(at, ",\"copy\":"), std::uint64_t{event.copy});
  return at;
}

char* put_departure(char* at, const Event& event) {
  at = put(put(at, "sent\",\"message\":"), event.message);
  at = put(put(at, ",\"kind\":\""), kind_name(event));
  at = put(at, "\",\"to\":");
  at = event.peer == kNobody ? put(at, "\"many\"") : put(at, std::uint64_t{index(event.peer)});
  at = put(put(at, ",\"bytes\":"), event.amount);
  at = put(put(at, ",\"receivers\":"), std::uint64_t{event.copy} + 1);
  return put(put(put(at, ",\"innermost_kind\":\""), innermost_kind_name(event)), "\"");
}

char* put_end_of_work(char* at, const Event& event) {
  at = put(put(at, "worked\",\"id\":"), event.message);
  at = event.amount == 1 ? put(at, ",\"completed\":true") : put(at, ",\"completed\":false");
  at = put(put(at, ",\"duration_ns\":"), static_cast<std::uint64_t>(event.held_back.count()));
  return event.copy == 1 ? put(at, ",\"activity\":\"transfer\"") : put(at, ",\"activity\":\"computation\"");
}

/// The name of the kind of event, without its opening quote, and what is particular to it, without the body of those
/// that have one.
char* put_details(char* at, const Event& event) {
  switch (event.kind) {
    case EventKind::started: return put(at, "started\"");
    case EventKind::stopped: return put(at, "stopped\"");
    case EventKind::restarted: return put(at, "restarted\"");
    case EventKind::requested: return put(put(at, "requested\",\"request\":"), event.message);
    case EventKind::sent: return put_departure(at, event);
    case EventKind::delivered:
      at = put_arrival(put(at, "delivered\",\"from\":"), event);
      at = put(put(at, "\",\"latency_ns\":"), event.amount);
      return put_injected(at, event);
    case EventKind::dropped:
      at = put_arrival(put(at, "dropped\",\"from\":"), event);
      at = put(put(at, "\",\"reason\":\""), name(static_cast<DropReason>(event.amount)));
      return put_injected(put(at, "\""), event);
    case EventKind::timer:
      at = put(put(at, "timer\",\"timer\":"), event.amount);
      return put(put(at, ",\"id\":"), event.message);
    case EventKind::worked: return put_end_of_work(at, event);
    case EventKind::emitted:
      at = put(at, "emitted\"");
      if (event.record) return at;
      return put(put(put(at, ",\"record\":{\"name\":\""), kind_name(event)), "\"}");
  }
  return at;
}

std::string agents_json(const Roster& roster) {
  std::string out = "\"agents\":[";
  for (const Group& group : roster.groups()) {
    if (&group != &roster.groups().front()) out += ',';
    out += "{\"group\":";
    codec::append_json_string(out, group.name);
    out += fmt::format(",\"first\":{},\"count\":{}", index(group.agents.first), group.agents.count);
    const bool fixed_stake = group.stake && !group.plan;
    for (std::uint32_t rank = 0; fixed_stake && rank < group.agents.count; rank++)
      out += fmt::format("{}{}", rank == 0 ? ",\"stake\":[" : ",", group.stake->weight(rank));
    out += fixed_stake ? "]}" : "}";
  }
  std::vector<std::uint32_t> faulty, byzantine;
  for (const AgentId id : AgentRange{agent(0), roster.size()}) {
    if (!roster.honest(id)) faulty.push_back(index(id));
    if (!roster.truthful(id)) byzantine.push_back(index(id));
  }
  out += fmt::format("],\"faulty\":[{}]", join_text(faulty, ","));
  return faulty.empty() ? out : out + fmt::format(",\"byzantine\":[{}]", join_text(byzantine, ","));
}

/// Writes what Record::json() gives, straight into the output's buffer. Rare types of fields go through codec::Printer,
/// and so do structures, because some have a format of their own.
template <class Sink>
class RecordWriter final : public codec::FieldVisitor {
 public:
  RecordWriter(Sink& out, std::string& scratch) : out_(out), scratch_(scratch) {}

  void write(const Record& record) {
    const std::string_view kind = record.type->name;
    out_.commit(put(put(put(out_.reserve(kFieldBytes + kind.size()), "{\"name\":\""), kind), "\""));
    const bool named = std::exchange(named_, true);
    first_ = false;
    record.type->show(const_cast<Record&>(record), *this);  // a writer changes nothing
    named_ = named;
    out_.commit(put(out_.reserve(1), "}"));
  }

  void visit(std::string_view name, void* field, const codec::FieldType& type) override {
    char* at = out_.reserve(kFieldBytes + name.size());
    if (!std::exchange(first_, false)) *at++ = ',';
    if (named_) at = put(put(put(at, "\""), name), "\":");
    if (char* const end = put_simple(at, field, type.shape)) return out_.commit(end);
    out_.commit(at);
    if (type.shape.kind == codec::FieldKind::list) return write_list(field, type.shape);
    if (const RecordPtr inner = type.shape.get_record ? type.shape.get_record(field) : nullptr) return write(*inner);
    scratch_.clear();
    codec::Printer printer(scratch_, false, true);
    type.print(printer, field);
    out_.write(scratch_);
  }

 private:
  static constexpr std::size_t kTextBytes = 64;
  /// Suffices for any value that put_simple() writes, and for the punctuation around a name.
  static constexpr std::size_t kFieldBytes = 2 * kTextBytes;

  void write_list(void* field, const codec::FieldShape& shape) {
    out_.commit(put(out_.reserve(1), "["));
    const bool named = std::exchange(named_, false);
    first_ = true;
    shape.show(field, *this);
    first_ = false;
    named_ = named;
    out_.commit(put(out_.reserve(1), "]"));
  }

  /// Returns nullptr for a value that it leaves to others.
  static char* put_simple(char* at, const void* field, const codec::FieldShape& shape) {
    using Kind = codec::FieldKind;
    switch (shape.kind) {
      case Kind::flag: return load<bool>(field) ? put(at, "true") : put(at, "false");
      case Kind::agent:
      case Kind::filler:
      case Kind::unsigned_integer:
        if (shape.size == sizeof(std::uint64_t)) return put(at, load<std::uint64_t>(field));
        return shape.size == sizeof(std::uint32_t) ? put(at, std::uint64_t{load<std::uint32_t>(field)}) : nullptr;
      case Kind::signed_integer:
      case Kind::duration:
      case Kind::time:
        if (shape.size != sizeof(std::int64_t) || load<std::int64_t>(field) < 0) return nullptr;
        return put(at, load<std::uint64_t>(field));
      case Kind::digest: return put_shown(at, static_cast<const Digest*>(field)->bytes.data());
      case Kind::signature: return put_signature(at, *static_cast<const Signature*>(field));
      case Kind::text: return put_plain_text(at, *static_cast<const std::string*>(field));
      default: return nullptr;
    }
  }

  template <class T>
  static T load(const void* field) {
    T value;
    std::memcpy(&value, field, sizeof value);
    return value;
  }

  static char* put_shown(char* at, const std::uint8_t* bytes) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    *at++ = '"';
    for (std::size_t i = 0; i < kShownBytes; i++) *at++ = kDigits[bytes[i] >> 4], *at++ = kDigits[bytes[i] & 15];
    return put(at, "\"");
  }

  static char* put_signature(char* at, const Signature& value) {
    at = put(put(at, "{\"signer\":"), std::uint64_t{index(value.signer)});
    return put(put_shown(put(at, ",\"bytes\":"), value.bytes.data()), "}");
  }

  static char* put_plain_text(char* at, std::string_view value) {
    const auto plain = [](char c) { return c >= 0x20 && c < 0x7f && c != '"' && c != '\\'; };
    if (value.size() > kTextBytes || !std::all_of(value.begin(), value.end(), plain)) return nullptr;
    return put(put(put(at, "\""), value), "\"");
  }

  Sink& out_;
  std::string& scratch_;
  bool named_ = true;   ///< false among the elements of a list
  bool first_ = false;  ///< no comma is needed
};

/// The part of Output's interface that a RecordWriter uses, in memory.
class MemorySink {
 public:
  explicit MemorySink(std::string& room) : room_(room) {}

  char* reserve(std::size_t bytes) {
    if (room_.size() < size_ + bytes) room_.resize(2 * (size_ + bytes));
    return room_.data() + size_;
  }
  void commit(const char* end) { size_ = static_cast<std::size_t>(end - room_.data()); }
  void write(std::string_view bytes) { commit(put(reserve(bytes.size()), bytes)); }
  std::string_view written() const { return {room_.data(), size_}; }

 private:
  std::string& room_;
  std::size_t size_ = 0;
};

}  // namespace

std::string_view RecordJson::of(const Record& record) {
  MemorySink sink(room_);
  RecordWriter(sink, scratch_).write(record);
  return sink.written();
}

TraceWriter::TraceWriter(Output& out, std::string_view header, const Roster& roster) : out_(out) {
  if (header.size() < 2 || header.front() != '{' || header.back() != '}' || header.find('\n') != header.npos)
    throw std::invalid_argument("the header of a trace is one JSON object on one line");
  header.remove_suffix(1);
  out_.write(header);
  if (header != "{") out_.write(",");
  out_.write(fmt::format("\"format\":{},{}", kTraceFormat, agents_json(roster)));
  out_.write("}\n");
}

/// Lines of one millisecond begin alike.
[[gnu::always_inline]] inline char* TraceWriter::put_time(char* at, Time time) {
  const auto ns = static_cast<std::uint64_t>(nanoseconds(time));
  if (ns - head_ns_ >= kMillion) {
    if (ns < kMillion) return put(put(at, "{\"t\":"), ns);
    head_ns_ = ns - ns % kMillion;
    head_size_ = static_cast<std::size_t>(put(put(head_.data(), "{\"t\":"), ns / kMillion) - head_.data());
  }
  std::memcpy(at, head_.data(), head_.size());
  return put_six(at + head_size_, ns - head_ns_);
}

void TraceWriter::observe(const Event& event) {
  const std::size_t names =
      kind_name(event).size() + (event.kind == EventKind::sent ? innermost_kind_name(event).size() : 0);
  char* at = put_time(out_.reserve(kLineBytes + names), event.time);
  at = put(put(at, ",\"agent\":"), std::uint64_t{index(event.agent)});
  at = put(put(at, ",\"n\":"), event.number);
  at = put_details(put(at, ",\"event\":\""), event);
  if (priority_of_ && event.kind == EventKind::sent && event.record)
    if (const std::uint64_t priority = priority_of_(*event.record)) at = put(put(at, ",\"priority\":"), priority);

  const bool has_body = event.kind == EventKind::sent || event.kind == EventKind::emitted;
  if (has_body && event.record) {
    out_.commit(event.kind == EventKind::sent ? put(at, ",\"body\":") : put(at, ",\"record\":"));
    RecordWriter(out_, scratch_).write(*event.record);
    at = out_.reserve(kLineBytes);
  }
  for (const std::uint16_t& entry : event.faults)
    at = put(&entry == event.faults.begin() ? put(at, ",\"faults\":[") : put(at, ","), std::uint64_t{entry});
  out_.commit(event.faults.empty() ? put(at, "}\n") : put(at, "]}\n"));
}

}  // namespace conclave
