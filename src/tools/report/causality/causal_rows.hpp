// The rows of a causal trace, in about a fifth of their size. In a page of rows, each field is its distance from the
// page's least value, in as many bits as the page needs. Unlike a PackedTable it reads one field without the others,
// which passes over all rows and jumps to causes rely on.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/event.hpp"

namespace conclave {

/// An event of the trace.
struct CausalTraceRow {
  std::int64_t time_ns = 0;
  std::uint64_t number = 0;  ///< its position among the agent's events
  /// The sender's number for a message, or the number of a request or timer. For work whose subject names its activity,
  /// it is the duration in ns.
  std::uint64_t message = 0;
  /// The bytes of a sent message, the delay that links added to a delivered one in ns, the name of a timer, or 1 for
  /// work that completed.
  std::uint64_t amount = 0;
  std::uint64_t text_begin = 0;  ///< where the text of the body or the record begins
  std::uint32_t text_size = 0;
  std::uint32_t agent = 0;
  std::uint32_t peer = 0;     ///< the other end of a message; kNobody's number if there are several
  std::uint32_t subject = 0;  ///< position in names()
  std::uint32_t cause = 0;    ///< the row that led to it; its own row if none did
  EventKind kind{};
  std::uint8_t reason = 0;  ///< for `dropped`: a DropReason, or kDropReasons if ignored()
  std::uint8_t copy = 0;    ///< for an arrival: 0 for the message itself, and higher for duplicates
  FaultSources faults{};    ///< if ignored(), those of the crash

  bool arrival() const { return kind == EventKind::delivered || kind == EventKind::dropped; }
  /// The trace has it as delivered, but its receiver had crashed.
  bool ignored() const { return kind == EventKind::dropped && reason == kDropReasons; }
  /// Whether the event is an input of the agent, rather than an output or a loss.
  bool input() const { return kind != EventKind::sent && kind != EventKind::emitted && kind != EventKind::dropped; }
};

/// Rows are returned by value, so keep a copy or a position, never an address.
class CausalRows {
 public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  /// Inlined, so that the compiler drops the fields that the caller does not use.
  [[gnu::always_inline]] CausalTraceRow operator[](std::size_t position) const {
    const Page& page = pages_[position / kPageRows];
    const char* row = page.bytes.data() + position % kPageRows * page.stride;
    const auto& [time, number, message, amount, text_begin, text_size, agent, peer, subject, cause, kind, reason, copy,
                 faults] = page.fields;
    return {time.of<std::int64_t>(row),
            number.of(row),
            message.of(row),
            amount.of(row),
            text_begin.of(row),
            text_size.of<std::uint32_t>(row),
            agent.of<std::uint32_t>(row),
            peer.of<std::uint32_t>(row) - 1,  // kNobody is stored as 0
            subject.of<std::uint32_t>(row),
            cause.of<std::uint32_t>(row),
            kind.of<EventKind>(row),
            reason.of<std::uint8_t>(row),
            copy.of<std::uint8_t>(row),
            fault_sets_[faults.of(row)]};
  }

  struct Iterator {
    const CausalRows* rows;
    std::size_t position;

    [[gnu::always_inline]] CausalTraceRow operator*() const { return (*rows)[position]; }
    void operator++() { position++; }
    bool operator==(const Iterator&) const = default;
  };
  Iterator begin() const { return {this, 0}; }
  Iterator end() const { return {this, size_}; }

  void push_back(const CausalTraceRow& row);
  /// Fast only for a row near the end, or near the one that was replaced last.
  void replace(std::size_t position, const CausalTraceRow& row);

  void members(auto& each) {
    each(size_);
    each(pages_);
    each(fault_sets_);
  }

 private:
  static constexpr std::size_t kPageRows = 256, kFields = 14, kWordBytes = 8, kWideStride = kFields * kWordBytes;

  static std::uint64_t word_at(const char* bytes) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes, sizeof word);
    return word;
  }
  struct Field {
    std::uint64_t least, mask;
    std::uint8_t byte, shift;

    template <class T = std::uint64_t>
    [[gnu::always_inline]] T of(const char* row) const {
      return static_cast<T>(least + (word_at(row + byte) >> shift & mask));
    }
  };
  /// A page that can be written is wide: each field has a whole word.
  struct Page {
    std::array<Field, kFields> fields{};
    std::size_t stride = 0;
    std::string bytes{};

    void members(auto& each) {
      each(fields);
      each(stride);
      each(bytes);
    }
  };

  static Page widened(const Page& page);
  static Page packed(const Page& wide);
  void store(std::size_t position, const CausalTraceRow& row);

  std::size_t size_ = 0;
  std::vector<Page> pages_;             ///< the last one is wide
  std::optional<std::size_t> widened_;  ///< the only other page that is wide
  std::vector<FaultSources> fault_sets_{FaultSources()};
  std::map<std::vector<std::uint16_t>, std::size_t> fault_numbers_;  ///< positions in `fault_sets_`
};

}  // namespace conclave
