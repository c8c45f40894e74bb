// Writes the events of a run as JSON Lines: a header, then one event a line in canonical order. docs/trace.md describes
// the format.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "core/event.hpp"
#include "core/roster.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

/// Version of the format, `"format"` in the header. It changes when a reader of the old one would misread the new one.
inline constexpr int kTraceFormat = 1;

inline constexpr std::string_view kTraceFile = "trace.jsonl";
inline constexpr std::string_view kCompressedTraceFile = "trace.jsonl.zst";

/// Records as a trace has them.
class RecordJson {
 public:
  /// Valid until the next call.
  std::string_view of(const Record& record);

 private:
  std::string room_, scratch_;
};

class TraceWriter : public Observer {
 public:
  using PriorityOf = std::function<std::uint8_t(const Record& message)>;

  /// Writes the header: the members of `header`, one JSON object on one line, then the format, and the groups and the
  /// faulty agents of `roster`. Borrows `out`, which the caller closes. Throws OutputError, as does observe().
  TraceWriter(Output& out, std::string_view header, const Roster& roster);

  /// Without it, all messages have the priority 0.
  void set_priorities(PriorityOf priority_of) { priority_of_ = std::move(priority_of); }

  EventKinds interests() const override { return EventKinds::all(); }
  void observe(const Event& event) override;

 private:
  char* put_time(char* at, Time time);

  Output& out_;
  PriorityOf priority_of_;
  std::array<char, 32> head_{};  ///< how lines of this millisecond begin
  std::size_t head_size_ = 0;
  std::uint64_t head_ns_ = std::uint64_t{1} << 63;  ///< when it begins; at first after all times
  std::string scratch_;                             ///< kept for its capacity
};

}  // namespace conclave
