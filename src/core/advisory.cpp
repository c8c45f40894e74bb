#include "core/advisory.hpp"

#include <algorithm>

namespace conclave {

namespace {

void add_advisory_once(std::vector<Advisory>& advisories, Advisory advisory) {
  if (std::ranges::find(advisories, advisory.text, &Advisory::text) == advisories.end())
    advisories.push_back(std::move(advisory));
}

}  // namespace

NamedValue::NamedValue(std::string_view key, double number) : name(key), content(number) {}
NamedValue::NamedValue(std::string_view key, Duration duration) : NamedValue(key, nanoseconds(duration)) {}
NamedValue::NamedValue(std::string_view key, Time time) : NamedValue(key, nanoseconds(time)) {}
NamedValue::NamedValue(std::string_view key, std::string_view text) : name(key), content(std::string(text)) {}
NamedValue::NamedValue(std::string_view key, std::vector<std::string> texts) : name(key), content(std::move(texts)) {}

std::string_view text_named(const NamedValues& values, std::string_view name) {
  for (const NamedValue& value : values)
    if (const auto* found = std::get_if<std::string>(&value.content); found && value.name == name) return *found;
  return {};
}

Advisory::Advisory(std::string_view its_kind, std::string its_text, NamedValues its_values)
    : kind(its_kind), text(std::move(its_text)), values(std::move(its_values)) {}

Advisory::Advisory(std::string bare_text) : Advisory(kOtherAdvisory, std::move(bare_text)) {}

std::vector<std::string> texts_of(const std::vector<Advisory>& advisories) {
  std::vector<std::string> texts;
  texts.reserve(advisories.size());
  for (const Advisory& advisory : advisories) texts.push_back(advisory.text);
  return texts;
}

void Advisories::warn(std::string_view kind, std::string text, NamedValues values) {
  add_advisory_once(warnings, {kind, std::move(text), std::move(values)});
}

void Advisories::note(std::string_view kind, std::string text, NamedValues values) {
  add_advisory_once(notes, {kind, std::move(text), std::move(values)});
}

void Advisories::add(const Advisories& other) {
  for (const Advisory& warning : other.warnings) add_advisory_once(warnings, warning);
  for (const Advisory& note : other.notes) add_advisory_once(notes, note);
}

}  // namespace conclave
