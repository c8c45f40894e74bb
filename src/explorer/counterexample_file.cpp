#include "explorer/counterexample_file.hpp"

#include <utility>
#include <variant>

#include "core/user_error.hpp"
#include "scenario/include.hpp"
#include "scenario/named_file.hpp"
#include "scenario/override.hpp"

namespace conclave {

namespace fs = std::filesystem;

Value own_document(const fs::path& file, const std::vector<std::string>& set) {
  std::string text = text_of_file(file);
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  Diagnostics none;  // it has been read before
  Value document = *read_document(text, file, none);
  for (const std::string& change : set) apply_override(document, change, {}, none);
  return document;
}

void move_document(Value& document, const Scenario& scenario, const fs::path& out) {
  if (const auto* platform = std::get_if<PlatformFile>(&scenario.platform))
    document.find("platform")
        ->set("file",
              Value::scalar(fs::absolute(platform->path).lexically_proximate(fs::absolute(out).parent_path()), true));
}

void expect_failure(Value& document, const std::string& check, const std::string& detail) {
  Value checks = Value::map();
  checks.set(check, Value::scalar("fail"));
  Value expect = Value::map();
  expect.set("verdict", Value::scalar("fail"));
  expect.set("because", Value::scalar(detail, true));
  expect.set("checks", std::move(checks));
  document.set("expect", std::move(expect));
}

}  // namespace conclave
