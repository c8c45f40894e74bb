// The events of programs and of the clients that test them. Checkers judge the history of operations, which says what
// each process requested and how that ended.
#pragma once

#include "words/maelstrom/json_text.hpp"

namespace conclave {

/// How an operation ended, in the words of Jepsen's histories.
inline constexpr std::string_view kOk = "ok";      ///< it has happened
inline constexpr std::string_view kFail = "fail";  ///< it has not happened and will not
inline constexpr std::string_view kInfo = "info";  ///< it may happen at any time from its beginning on, or never

/// A process runs one operation at a time, and runs no further one after an operation that ended with kInfo.
struct OperationBegun : RecordOf<OperationBegun> {
  static constexpr std::string_view kName = "operation_begun";
  std::uint64_t process = 0;
  std::string function;  ///< read, add, txn…
  JsonText value;        ///< what was asked
  bool final = false;    ///< one of the final reads, after the recovery period
  static void fields(auto& self, auto& field) {
    field("process", self.process);
    field("function", self.function);
    field("value", self.value);
    field("final", self.final);
  }
};

struct OperationEnded : RecordOf<OperationEnded> {
  static constexpr std::string_view kName = "operation_ended";
  static constexpr bool kDecision = true;
  std::uint64_t process = 0;
  std::string function;
  std::string end;  ///< kOk, kFail or kInfo
  JsonText value;   ///< what was answered, or what was asked when there was no answer
  std::string problem;
  static void fields(auto& self, auto& field) {
    field("process", self.process);
    field("function", self.function);
    field("end", self.end);
    field("value", self.value);
    field("problem", self.problem);
  }
};

/// True if the operation succeeded, or if a key-value store correctly reported a missing key or another value.
inline bool is_completed(const OperationEnded& ended) {
  if (ended.function == "cas" && ended.end == kFail && ended.problem.empty()) return true;  // a history without codes
  const bool regular_error =
      ended.problem.starts_with("error 20:") || (ended.function == "cas" && ended.problem.starts_with("error 22:"));
  return ended.end == kOk ||
         (regular_error && (ended.function == "cas" || (ended.function == "read" && ended.value.text != "null")));
}

/// Text that is not part of any fingerprint, because a log may contain the machine's times or addresses.
struct LogText {
  std::string text;
  bool operator==(const LogText&) const = default;
  static void fields(auto&, auto&) {}
};

namespace codec {
template <>
void Printer::put(const LogText& value);
}  // namespace codec

/// What a program has written to its standard error.
struct ProgramLog : RecordOf<ProgramLog> {
  static constexpr std::string_view kName = "program_log";
  LogText line;
  static void fields(auto& self, auto& field) { field("line", self.line); }
};

/// A program has failed: it exited, or wrote a line that is not a message.
struct ProgramFault : RecordOf<ProgramFault> {
  static constexpr std::string_view kName = "program_fault";
  std::string problem;
  LogText last_lines;  ///< The last lines of the program's output and its log.
  static void fields(auto& self, auto& field) {
    field("problem", self.problem);
    field("last_lines", self.last_lines);
  }
};

/// A program runs on the machine's clock, so the run is not repeatable.
struct ProgramInRealTime : RecordOf<ProgramInRealTime> {
  static constexpr std::string_view kName = "program_in_real_time";
  std::string why;
  static void fields(auto& self, auto& field) { field("why", self.why); }
};

}  // namespace conclave
