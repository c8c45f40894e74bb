#include "protocols/maelstrom/workload.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

std::map<std::string, MakeWorkload, std::less<>>& workloads() {
  static std::map<std::string, MakeWorkload, std::less<>> all;
  return all;
}

std::string misfit(const Json& answer, std::string_view type, std::initializer_list<std::string_view> members) {
  const auto given = answer.find("type");
  if (given == answer.end() || *given != type)
    return fmt::format("an answer of type {} where `{}` was expected",
                       given == answer.end() ? "none" : exact_json_line(*given), type);

  for (const std::string_view member : members)
    if (!answer.contains(member)) return fmt::format("`{}` without `{}`", type, member);
  for (const auto& [key, value] : answer.items())
    if (key != "type" && key != "msg_id" && key != "in_reply_to" &&
        std::find(members.begin(), members.end(), key) == members.end())
      return fmt::format("`{}` with an unknown member `{}`", type, key);
  return {};
}

}  // namespace conclave
