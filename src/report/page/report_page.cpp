#include "report/page/report_page.hpp"

#include <array>
#include <utility>

#include "report/explanations/space_time_svg.hpp"

namespace conclave {

namespace {

/// Built from src/report/web by its build.mjs. It has a place for each part, `{{title}}`.
constexpr std::string_view kTemplate =
#include "report/web/generated/report_page.inc"
    ;

std::string base64(std::string_view bytes) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string out((bytes.size() + 2) / 3 * 4, '=');
  char* at = out.data();
  const auto byte = [bytes](std::size_t i) { return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0u; };
  for (std::size_t i = 0; i < bytes.size(); i += 3, at += 4) {
    const std::uint32_t group = byte(i) << 16 | byte(i + 1) << 8 | byte(i + 2);
    at[0] = kDigits[group >> 18];
    at[1] = kDigits[group >> 12 & 63];
    if (i + 1 < bytes.size()) at[2] = kDigits[group >> 6 & 63];
    if (i + 2 < bytes.size()) at[3] = kDigits[group & 63];
  }
  return out;
}

}  // namespace

void write_page(const ReportPage& page, Output& out) {
  const std::array<std::pair<std::string_view, std::string>, 3> parts{{{"{{title}}", markup_text(page.title)},
                                                                       {"{{sentence}}", markup_text(page.sentence)},
                                                                       {"{{data}}", base64(page.data)}}};
  std::string_view rest = kTemplate;
  for (const auto& [place, text] : parts) {  // in the order of the page
    const std::size_t at = rest.find(place);
    out.write(rest.substr(0, at));
    out.write(text);
    rest.remove_prefix(at + place.size());
  }
  out.write(rest);
  out.close();
}

}  // namespace conclave
