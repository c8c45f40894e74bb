#include "sweep/tables/markup_text.hpp"

#include <algorithm>
#include <map>

#include "core/text/utf8.hpp"

namespace conclave {

namespace {

bool is_sign_among(char sign, std::string_view signs) {
  return signs.find(sign) != std::string_view::npos;
}

bool is_control_sign(char sign) {
  return static_cast<unsigned char>(sign) < ' ' || sign == '\x7f';
}

/// Returns an empty text for a character that needs no command. The commands work in every font encoding.
std::string_view latex_command(std::string_view character) {
  static const std::map<std::string_view, std::string_view> kCommands{{"\\", "$\\backslash$"},
                                                                      {"{", "$\\{$"},
                                                                      {"}", "$\\}$"},
                                                                      {"<", "$<$"},
                                                                      {">", "$>$"},
                                                                      {"|", "$|$"},
                                                                      {"~", "$\\sim$"},
                                                                      {"^", "\\^{}"},
                                                                      {"`", "\\`{}"},
                                                                      {"\"", "{\\ttfamily\\char34}"},
                                                                      {"–", "{--}"},
                                                                      {"−", "$-$"},
                                                                      {"α", "$\\alpha$"},
                                                                      {"β", "$\\beta$"},
                                                                      {"γ", "$\\gamma$"},
                                                                      {"δ", "$\\delta$"},
                                                                      {"ε", "$\\varepsilon$"},
                                                                      {"ζ", "$\\zeta$"},
                                                                      {"η", "$\\eta$"},
                                                                      {"θ", "$\\theta$"},
                                                                      {"κ", "$\\kappa$"},
                                                                      {"λ", "$\\lambda$"},
                                                                      {"μ", "$\\mu$"},
                                                                      {"ν", "$\\nu$"},
                                                                      {"ξ", "$\\xi$"},
                                                                      {"π", "$\\pi$"},
                                                                      {"ρ", "$\\rho$"},
                                                                      {"σ", "$\\sigma$"},
                                                                      {"τ", "$\\tau$"},
                                                                      {"φ", "$\\varphi$"},
                                                                      {"χ", "$\\chi$"},
                                                                      {"ψ", "$\\psi$"},
                                                                      {"ω", "$\\omega$"},
                                                                      {"Γ", "$\\Gamma$"},
                                                                      {"Δ", "$\\Delta$"},
                                                                      {"Θ", "$\\Theta$"},
                                                                      {"Λ", "$\\Lambda$"},
                                                                      {"Π", "$\\Pi$"},
                                                                      {"Σ", "$\\Sigma$"},
                                                                      {"Φ", "$\\Phi$"},
                                                                      {"Ω", "$\\Omega$"},
                                                                      {"±", "$\\pm$"},
                                                                      {"µ", "$\\mu$"},
                                                                      {"≤", "$\\leq$"},
                                                                      {"≥", "$\\geq$"},
                                                                      {"≈", "$\\approx$"},
                                                                      {"×", "$\\times$"},
                                                                      {"→", "$\\rightarrow$"},
                                                                      {"∞", "$\\infty$"}};
  const auto found = kCommands.find(character);
  return found == kCommands.end() ? std::string_view() : found->second;
}

}  // namespace

std::string markdown_text(std::string_view text) {
  std::string out;
  for (const char sign : text) {
    // Brackets stay readable unless they would form a link, because some renderers take `\[` for mathematics.
    const bool forms_link = out.ends_with(']') && is_sign_among(sign, "([{");
    if (forms_link || is_sign_among(sign, "\\`*_<>|&~$^@")) out += '\\';
    out += is_control_sign(sign) ? ' ' : sign;
  }
  return out;
}

std::string latex_text(std::string_view text) {
  // At the start of a row, these signs would be arguments of the command before it.
  std::string out = text.starts_with('[') || text.starts_with('*') ? "{}" : "";

  for (char previous = ' '; !text.empty();) {
    const std::string_view character = text.substr(0, std::max<std::size_t>(character_length(text), 1));
    text.remove_prefix(character.size());
    const char sign = character.front(), next = text.empty() ? ' ' : text.front();

    if (const std::string_view command = latex_command(character); !command.empty()) {
      out += command;
    } else if (is_control_sign(sign)) {
      out += ' ';
    } else if (sign == '-' && is_digit(next) && is_sign_among(previous, " ([")) {
      out += "$-$";
    } else {
      if (is_sign_among(sign, "#$%&_")) out += '\\';
      out += character;
      if (sign == next && is_sign_among(sign, "-',")) out += "{}";  // The pair would form a ligature.
    }
    previous = sign;
  }
  return out;
}

}  // namespace conclave
