#include "simulator/scenario/expectations/expect_advice.hpp"

#include <fmt/format.h>

#include <utility>

#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

ExpectAdvice::ExpectAdvice(const Value& document) {
  const Value* written = document.find("expect");
  if (!written) return;
  replaces_ = true;

  // A resolved scenario also has the keys that were left at their empty defaults.
  for (const auto& [key, at, value] : written->entries)
    if (!value.text.empty() || !value.items.empty() || !value.entries.empty() || (key == "warnings" && value.is_list()))
      section_.set(key, value);
}

void ExpectAdvice::set_warnings(const std::vector<std::string>& entries) {
  Value list = Value::list();
  for (const std::string& entry : entries) list.items.push_back(Value::scalar(entry));
  section_.set("warnings", std::move(list));
}

void ExpectAdvice::set_checks(const std::vector<std::string>& violated, const std::vector<std::string>& vacuous) {
  const Value* written = section_.find("checks");
  Value checks = written ? *written : Value::map();
  for (const std::string& name : violated)
    if (!checks.find(name)) checks.set(name, Value::scalar("fail"));
  for (const std::string& name : vacuous) {
    const Value* stated = checks.find(name);
    const Value* verdict = stated && stated->is_map() ? stated->find("verdict") : stated;
    if (!verdict || verdict->text != "fail") checks.set(name, Value::scalar("untested"));
  }

  std::erase_if(section_.entries, [&](const Value::Entry& entry) {
    return (entry.key == "verdict" && entry.value.text == "fail") || (entry.key == "variations" && !violated.empty());
  });
  if (!violated.empty() && !section_.find("because")) section_.set("because", Value::scalar("REASON"));
  if (!checks.entries.empty()) section_.set("checks", std::move(checks));
}

std::string ExpectAdvice::text() const {
  return fmt::format("if this is intended, {}: expect: {}",
                     replaces_ ? "replace `expect` in the scenario" : "add to the scenario", flow_text(section_));
}

}  // namespace conclave
