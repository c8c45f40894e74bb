#include "core/messages/message_selector.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/messages/bundled_messages.hpp"
#include "core/messages/message_steps.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

std::optional<Value> read_from_inside_out(const Record& message, const RecordPath& path) {
  const Record* inner = is_bundle(*message.type) ? message.forwarded_message(0) : message.enclosed();
  std::optional<Value> value = inner ? read_from_inside_out(*inner, path) : std::nullopt;
  return value ? value : path.read(message);
}

}  // namespace

MessageSelector::MessageSelector(const MessageRule& rule) : when_(rule.when) {
  for (const std::string& name : rule.kinds.value_or(std::vector<std::string>())) {
    const RecordType* kind = find_record_type(name);
    if (!kind) throw UserError(fmt::format("`messages` names the kind `{}`, which is no longer declared", name));
    kinds_.push_back(kind);
  }

  if (!when_ || !when_->fields) return;
  for (const auto& [name, value] : when_->fields->values) fields_.emplace_back(RecordPath(name), value);
}

bool MessageSelector::selects(const Record& message) const {
  if (!is_or_encloses(message, kinds_)) return false;
  return !when_ || any_step(message, [this](const Record& part) { return meets_conditions(part); });
}

bool MessageSelector::meets_conditions(const Record& part) const {
  const auto has_value = [&part](const std::pair<RecordPath, std::string>& wanted) {
    const std::optional<Value> value = wanted.first.read(part);
    return value && value->is_scalar() && value->text == wanted.second;
  };
  return when_->covers(part.meaning()) && std::ranges::all_of(fields_, has_value);
}

std::optional<Value> MessageSelector::read(const Record& message, const RecordPath& path) const {
  std::optional<Value> value;
  const auto is_listed_with_field = [&](const Record& part) {
    if (std::ranges::count(kinds_, part.type) > 0) value = path.read(part);
    return value.has_value();
  };
  return any_part(message, is_listed_with_field) ? value : read_from_inside_out(message, path);
}

bool MessageSelector::passes_over(const Record& message, const RecordPath& path) const {
  return kinds_.empty() && !read(message, path) && path.is_foreign_to(first_content(message));
}

}  // namespace conclave
