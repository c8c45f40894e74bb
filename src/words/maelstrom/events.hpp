// What is told of programs and of the clients that test them. Checkers judge the history of operations: who asked for
// what, and how that ended.
#pragma once

#include "words/maelstrom/json_text.hpp"

namespace conclave {

/// How an operation ended, in the words of Jepsen's histories.
inline constexpr std::string_view kOk = "ok";      ///< it has happened
inline constexpr std::string_view kFail = "fail";  ///< it has not happened and will not
inline constexpr std::string_view kInfo = "info";  ///< it may happen at any time from its beginning on, or never

/// A process does one operation at a time. One whose operation ended with kInfo does no more.
struct OperationBegun : RecordOf<OperationBegun> {
  static constexpr std::string_view kName = "operation_begun";
  std::uint64_t process = 0;
  std::string function;  ///< read, add, txn…
  JsonText value;        ///< what was asked
  bool final = false;    ///< one of the last reads, when all is calm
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

/// What counts in no fingerprint: a log may name times of the machine, or addresses.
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

/// A program has done what none should: it ended, or wrote what is no message.
struct ProgramFault : RecordOf<ProgramFault> {
  static constexpr std::string_view kName = "program_fault";
  std::string problem;
  LogText last_lines;  ///< of its output and its log
  static void fields(auto& self, auto& field) {
    field("problem", self.problem);
    field("last_lines", self.last_lines);
  }
};

/// A program lives in the time of the machine, so the run is not repeatable.
struct ProgramInRealTime : RecordOf<ProgramInRealTime> {
  static constexpr std::string_view kName = "program_in_real_time";
  std::string why;
  static void fields(auto& self, auto& field) { field("why", self.why); }
};

}  // namespace conclave
