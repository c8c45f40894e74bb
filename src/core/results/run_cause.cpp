#include "core/results/run_cause.hpp"

#include "core/outcome.hpp"

namespace conclave {

namespace {

std::vector<std::string> sentences_of_causes(const RunCauses& causes) {
  std::vector<std::string> sentences;
  for (const RunCause& cause : causes) sentences.push_back(cause.sentence());
  return sentences;
}

}  // namespace

std::vector<std::string> Outcome::causes(const RunEnd& end) const {
  return sentences_of_causes(find_causes(end, {}));
}

std::vector<std::string> Outcome::delay_causes(const RunEnd& end) const {
  return sentences_of_causes(find_delay_causes(end));
}

RunCauses Outcome::find_causes(const RunEnd&, const CauseOptions&) const {
  return {};
}

RunCauses Outcome::find_delay_causes(const RunEnd&) const {
  return {};
}

}  // namespace conclave
