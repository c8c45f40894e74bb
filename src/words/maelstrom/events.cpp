#include "words/maelstrom/events.hpp"

#include "words/maelstrom/log_line.hpp"

namespace conclave {

const std::string* program_log_line(const Record& record) {
  const auto* log = record.as<ProgramLog>();
  return log ? &log->line.text : nullptr;
}

}  // namespace conclave

namespace conclave::codec {

template <>
void Printer::put(const LogText& value) {
  put(value.text);
}

}  // namespace conclave::codec
